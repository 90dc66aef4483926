---
- name: Require a topology and a member
  ansible.builtin.fail:
    msg: Set clusterportal_topology to a topology file, and put this host into the group clusterportal_nodes or into clusterportal_members.
  when: clusterportal_topology is not defined or inventory_hostname not in clusterportal_members | default([])

- name: Install and configure the agent
  ansible.builtin.import_role:
    name: clusterportal.ha.node
    tasks_from: install

- name: Choose the member that makes the change
  ansible.builtin.import_tasks: survey.yml

- name: Start the agent of a member
  ansible.builtin.systemd:
    name: clusterportal-agent
    state: started
    enabled: true
  when: clusterportal_identity.stat.exists and clusterportal_usable

- name: Create or change the cluster
  clusterportal.ha.standalone_topology:
    content: "{{ lookup('ansible.builtin.template', clusterportal_topology, **clusterportal_template_options) | string }}"
    create: "{{ not clusterportal_identity.stat.exists }}"
    node: "{{ clusterportal_named }}"
    allow: "{{ clusterportal_allow | default(omit) }}"
    without: "{{ clusterportal_without }}"
  any_errors_fatal: true
  when: inventory_hostname == clusterportal_first and clusterportal_usable

- name: Join the other hosts
  ansible.builtin.import_tasks: join.yml
  when: inventory_hostname != clusterportal_first and not clusterportal_identity.stat.exists and not ansible_check_mode

- name: End with a healthy cluster
  ansible.builtin.import_role:
    name: clusterportal.ha.common
    tasks_from: wait
  vars:
    clusterportal_health: >-
      status=$(clusterportal-agent status) || exit; printf '%s\n' "$status";
      if printf '%s\n' "$status" | grep -vF '[manual-failover]' | grep -qiE '^problem +(critical|warning)'; then exit 9; fi
  when:
    - inventory_hostname == clusterportal_first and not ansible_check_mode
    - clusterportal_members is subset(clusterportal_present) and clusterportal_without | length == 0
