---
- name: Add the repository
  ansible.builtin.include_tasks:
    file: "{{ 'apt' if ansible_facts['pkg_mgr'] == 'apt' else 'dnf' }}.yml"
  when: clusterportal_repository is defined

- name: Look for an earlier installation
  ansible.builtin.stat:
    path: /usr/sbin/{{ clusterportal_packages[0] }}
    get_checksum: false
  register: clusterportal_program
  changed_when: not clusterportal_program.stat.exists
  when: ansible_check_mode

- name: Install {{ clusterportal_packages | join(', ') }}
  ansible.builtin.package:
    name: "{{ clusterportal_packages }}"
  when: clusterportal_usable
