---
- name: Install the repository's key
  ansible.builtin.copy:
    src: "{{ clusterportal_repository_key }}"
    dest: /usr/share/keyrings/clusterportal.asc
    mode: "0644"

- name: Add the apt source
  ansible.builtin.copy:
    content: |
      deb [signed-by=/usr/share/keyrings/clusterportal.asc] {{ clusterportal_repository }}/apt stable main
    dest: /etc/apt/sources.list.d/clusterportal.list
    mode: "0644"

- name: Update the package lists
  ansible.builtin.apt:
    update_cache: true
  changed_when: false
  when: not ansible_check_mode
