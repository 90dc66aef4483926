---
- name: Wait until the cluster is healthy
  ansible.builtin.command: "{{ clusterportal_cli }} status --check"
  delegate_to: "{{ clusterportal_cli_host }}"
  register: clusterportal_status
  until: clusterportal_status.rc not in [3, 9] # the portal is away, or the cluster is not healthy
  retries: "{{ clusterportal_retries }}"
  delay: 3
  changed_when: false
  check_mode: false
