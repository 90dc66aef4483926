---
- name: Find the nodes that run no group
  hosts: clusterportal_nodes
  become: true
  any_errors_fatal: true
  roles: [clusterportal.ha.common]
  tasks:
    - name: Check the package manager
      ansible.builtin.import_role:
        name: clusterportal.ha.common
        tasks_from: supported
      vars:
        clusterportal_instead: Set clusterportal_patch_tasks.
      when: clusterportal_patch_tasks is not defined

    - name: Find the node's name
      ansible.builtin.import_role:
        name: clusterportal.ha.common
        tasks_from: name

    - name: List the groups
      ansible.builtin.command: "{{ clusterportal_cli }} get groups --output json"
      delegate_to: "{{ clusterportal_cli_host }}"
      register: clusterportal_groups
      changed_when: false
      check_mode: false

    - name: Take idle nodes first, so that groups move less often
      ansible.builtin.group_by:
        key: clusterportal_idle
      changed_when: false
      when: clusterportal_node_name not in clusterportal_groups.stdout | from_json | map(attribute='nodes') | flatten

# A failed host is a whole failed batch, which ends the playbook.
- name: Upgrade the portal before its agents
  hosts: clusterportal_portal
  become: true
  serial: 1
  tasks:
    - name: Upgrade the portal
      ansible.builtin.import_role:
        name: clusterportal.ha.portal
        tasks_from: upgrade
      when: clusterportal_patch_tasks is not defined

- name: Patch and reboot one node at a time
  hosts: clusterportal_idle:clusterportal_nodes
  become: true
  gather_facts: false
  serial: 1
  roles: [clusterportal.ha.patch]

- name: Patch and reboot one real server without an agent at a time
  hosts: clusterportal_real_servers:!clusterportal_nodes
  become: true
  serial: 1
  roles: [clusterportal.ha.patch]
