---
# An outage is sent in spite of a node's silence.
- name: Set how long the node's alerts are silenced
  ansible.builtin.command: >-
    {{ clusterportal_cli }} alerts silence --node {{ clusterportal_node_name | quote }} --minutes {{ clusterportal_minutes | int }}
    --reason {{ clusterportal_reason | quote }}
  delegate_to: "{{ clusterportal_cli_host }}"
  changed_when: true
  when: not ansible_check_mode and not clusterportal_silenced | bool
