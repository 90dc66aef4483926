---
- name: Restart the portal
  ansible.builtin.command:
    cmd: systemctl try-restart clusterportal-server # noqa command-instead-of-module
    removes: /usr/sbin/clusterportal-server
