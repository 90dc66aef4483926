---
# An outage is sent in spite of a node's silence. A real server without an agent needs none while it is drained.
- name: Set how long the node's alerts are silenced
  ansible.builtin.command: >-
    {{ clusterportal_cli }} alerts silence --node {{ clusterportal_node_name | quote }} --minutes {{ clusterportal_minutes | int }}
    --reason {{ clusterportal_reason | quote }}
  delegate_to: "{{ clusterportal_cli_host }}"
  changed_when: true
  when: clusterportal_own_node | length > 0 and not ansible_check_mode and not clusterportal_silenced | bool
