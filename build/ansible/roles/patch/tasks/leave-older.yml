---
# Agents before 0.6.0 cannot read that a node is out of service, and this role is how they get their upgrade.
- name: Refuse a reboot that would cost the quorum
  ansible.builtin.command: "{{ clusterportal_cli }} preview --lose {{ clusterportal_node_name | quote }} --output json"
  register: clusterportal_now
  failed_when: clusterportal_now.rc != 0 or (clusterportal_now.stdout | from_json).partitions | selectattr('quorate') | length == 0
  changed_when: false
  check_mode: false
  when: clusterportal_own_node | length > 0

- name: Drain the node's real servers
  ansible.builtin.command: >-
    {{ clusterportal_cli }} drain {{ item.service | quote }} {{ item.server | quote }} {{ clusterportal_action }}
    --allow interruption {{ '--dry-run' if ansible_check_mode else '' }}
  loop: "{{ clusterportal_servers }}"
  loop_control:
    label: "{{ item.service }} {{ item.server }}"
  changed_when: true
  check_mode: false

- name: Put the node in standby
  ansible.builtin.command: >-
    {{ clusterportal_cli }} standby {{ clusterportal_node_name | quote }} {{ clusterportal_action }}
    --allow interruption {{ '--dry-run' if ansible_check_mode else '' }}
  changed_when: true
  check_mode: false
  when: clusterportal_state == 'online'

# A standby also succeeds if, against its plan, no other node may run a group.
- name: Check that every group runs elsewhere
  ansible.builtin.command: "{{ clusterportal_cli }} get groups --output json"
  register: clusterportal_now
  failed_when: >-
    clusterportal_now.rc != 0 or clusterportal_started is not subset(clusterportal_now.stdout | from_json
    | selectattr('state', '==', 'started') | rejectattr('nodes', 'contains', clusterportal_node_name) | map(attribute='name') | list)
  changed_when: false
  when: not ansible_check_mode

# The drain of an idle server can end before the director has applied it.
- name: Wait until its real servers get no connections
  ansible.builtin.command: "{{ clusterportal_cli }} get real-servers --output json"
  register: clusterportal_now
  until: >-
    clusterportal_now.rc == 0 and
    clusterportal_now.stdout | from_json | selectattr('address', 'in', clusterportal_addresses) | selectattr('serving') | length == 0
  retries: "{{ clusterportal_retries }}"
  delay: 3
  changed_when: false
  when: clusterportal_servers | length > 0 and not ansible_check_mode
