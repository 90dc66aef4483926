---
# The portal may have rebooted with the node, and be unavailable (3) for a while.
- name: End the standby
  ansible.builtin.command: "{{ clusterportal_cli }} online {{ clusterportal_node_name | quote }} {{ clusterportal_action }}"
  register: clusterportal_now
  until: clusterportal_now.rc != 3
  retries: "{{ clusterportal_retries }}"
  delay: 3
  changed_when: true
  when: clusterportal_state == 'online'

- name: Undrain the node's real servers
  ansible.builtin.command: "{{ clusterportal_cli }} undrain {{ item.service | quote }} {{ item.server | quote }} {{ clusterportal_action }}"
  loop: "{{ clusterportal_servers }}"
  loop_control:
    label: "{{ item.service }} {{ item.server }}"
  register: clusterportal_now
  until: clusterportal_now.rc != 3
  retries: "{{ clusterportal_retries }}"
  delay: 3
  changed_when: true
