---
- name: Check the package manager
  ansible.builtin.import_role:
    name: clusterportal.ha.common
    tasks_from: supported
  vars:
    clusterportal_instead: Set clusterportal_patch_tasks.

- name: Update the package lists
  ansible.builtin.package:
    update_cache: true
  changed_when: false
  when: not ansible_check_mode

- name: Simulate the upgrade
  ansible.builtin.import_tasks: upgrade.yml
  vars:
    clusterportal_note: (simulated)
  check_mode: true

# Without its plugin dnf fails too, and the node reboots to be safe.
- name: Ask whether an earlier upgrade needs a reboot
  ansible.builtin.command:
    cmd: "{{ 'sh -s' if ansible_facts['pkg_mgr'] == 'apt' else 'dnf needs-restarting -r' }}"
    stdin: "{{ lookup('ansible.builtin.file', 'booted-newest.sh') if ansible_facts['pkg_mgr'] == 'apt' else omit }}"
  register: clusterportal_hint
  failed_when: false
  changed_when: false
  check_mode: false

- name: Decide whether the node has to leave the service
  ansible.builtin.set_fact:
    clusterportal_pending: "{{ clusterportal_apt.changed or clusterportal_dnf.changed or clusterportal_hint.rc != 0 }}"
