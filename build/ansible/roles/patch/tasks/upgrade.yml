---
- name: Upgrade all packages with apt
  ansible.builtin.apt:
    update_cache: true
    upgrade: safe
    policy_rc_d: 101 # a package must not start a service that the cluster now runs elsewhere
  when: ansible_facts['pkg_mgr'] == 'apt'

- name: Upgrade all packages with dnf
  ansible.builtin.dnf:
    name: "*"
    state: latest
    update_only: true
    update_cache: true
  when: ansible_facts['pkg_mgr'] != 'apt'
