---
- name: Install the repository's key
  ansible.builtin.copy:
    src: "{{ clusterportal_repository_key }}"
    dest: /etc/pki/rpm-gpg/clusterportal.asc
    mode: "0644"

- name: Add the dnf repository
  ansible.builtin.yum_repository:
    name: clusterportal
    description: ClusterPortal
    baseurl: "{{ clusterportal_repository }}/dnf"
    gpgkey: file:///etc/pki/rpm-gpg/clusterportal.asc
    gpgcheck: true
    repo_gpgcheck: true
