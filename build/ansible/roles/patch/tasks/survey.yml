---
- name: Find the node's name
  ansible.builtin.import_role:
    name: clusterportal.ha.common
    tasks_from: name

- name: Read the cluster's state
  ansible.builtin.command: "{{ clusterportal_cli }} {{ item }} --output json"
  loop: [get nodes, get real-servers, alerts]
  delegate_to: "{{ clusterportal_cli_host }}"
  register: clusterportal_before
  changed_when: false
  check_mode: false

- name: Refuse a node that is in maintenance, and a host that the cluster does not know
  ansible.builtin.fail:
    msg: "The state of {{ clusterportal_node_name }} is {{ clusterportal_state }}. Bring it online, or leave it out with --limit."
  when: clusterportal_state not in ['online', 'standby'] and not clusterportal_is_only_server | bool
