---
# Unlike a restart through systemd, this moves nothing.
- name: Restart the agent
  ansible.builtin.command: clusterportal-agent restart
  register: clusterportal_restart
  changed_when: clusterportal_restart.rc == 0
  failed_when: clusterportal_restart.rc not in [0, 3] # 3: it is not running
  throttle: 1
  when: clusterportal_identity.stat.exists
