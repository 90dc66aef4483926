---
# The portal may have rebooted with the node, and be unavailable (3) for a while. It waits two minutes for a node before it fails (1).
- name: Return the machine to service
  ansible.builtin.command: "{{ clusterportal_cli }} in-service {{ item | quote }} {{ clusterportal_action }}"
  loop: "{{ clusterportal_own_node + clusterportal_used_addresses | reject('in', clusterportal_undrain_addresses) | list }}"
  register: clusterportal_now
  until: >-
    clusterportal_now.rc not in [1, 3] or clusterportal_now.stderr is search(clusterportal_idle_as_before) or
    (clusterportal_now.rc == 1 and clusterportal_now.attempts * 120 >= clusterportal_timeout | int)
  failed_when: clusterportal_now.rc != 0 and clusterportal_now.stderr is not search(clusterportal_idle_as_before)
  retries: "{{ clusterportal_retries }}"
  delay: 3
  changed_when: true

- name: Undrain the real servers that in-service does not return
  ansible.builtin.command: "{{ clusterportal_cli }} undrain {{ item.service | quote }} {{ item.server | quote }} {{ clusterportal_action }}"
  loop: "{{ clusterportal_servers | selectattr('address', 'in', clusterportal_undrain_addresses) }}"
  loop_control:
    label: "{{ item.service }} {{ item.server }}"
  register: clusterportal_now
  until: clusterportal_now.rc != 3
  failed_when: clusterportal_now.rc != 0 and clusterportal_now.stderr is not search(clusterportal_idle_as_before)
  retries: "{{ clusterportal_retries }}"
  delay: 3
  changed_when: true
