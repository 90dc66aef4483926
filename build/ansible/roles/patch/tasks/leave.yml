---
- name: Take the machine out of service
  ansible.builtin.command: >-
    {{ clusterportal_cli }} out-of-service {{ item | quote }} {{ clusterportal_action }} --output json
    --allow interruption {{ '--dry-run' if ansible_check_mode else '' }}
  loop: "{{ clusterportal_used_addresses + clusterportal_own_node }}"
  register: clusterportal_now
  # The command also succeeds if, against its plan, no other node may run a group.
  failed_when: clusterportal_now.rc != 0 or (clusterportal_now.stdout | from_json).stoppedGroups | default([], true) | length > 0
  changed_when: true
  check_mode: false
