---
- name: Ask the portal
  ansible.builtin.import_tasks: wait.yml
  delegate_to: "{{ clusterportal_cli_host }}"
  vars:
    # The warning manual-failover is about the design of the cluster, and no wait would end it.
    clusterportal_health: >-
      status=$({{ clusterportal_cli }} status --check); code=$?; printf '%s\n' "$status";
      problems=$(printf '%s\n' "$status" | grep -iE '^problem +(critical|warning)');
      if [ "$code" = 9 ] && ! printf '%s\n' "$problems" | grep -qvF '[manual-failover]'; then exit 0; fi;
      exit "$code"
