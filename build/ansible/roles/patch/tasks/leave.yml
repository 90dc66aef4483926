---
# out-of-service fails for one address while a real server of the same name still gets clients at another.
- name: Drain all addresses of the machine
  ansible.builtin.command: >-
    {{ clusterportal_cli }} out-of-service {{ item | quote }} {{ clusterportal_action }} --allow interruption --no-wait
  loop: "{{ clusterportal_used_addresses[1:] }}"
  changed_when: true

- name: Take the machine out of service
  ansible.builtin.command: >-
    {{ clusterportal_cli }} out-of-service {{ item | quote }} {{ clusterportal_action }}
    --allow interruption {{ '--dry-run' if ansible_check_mode else '' }}
  loop: "{{ clusterportal_used_addresses + clusterportal_own_node }}"
  changed_when: true
  check_mode: false
