---
clusterportal_action: "--reason 'Patching with Ansible' --timeout {{ clusterportal_timeout | int }}"
clusterportal_state: >-
  {{ clusterportal_before.results[0].stdout | from_json | selectattr('name', '==', clusterportal_node_name) | map(attribute='state')
  | first | default('not in the topology') }}
clusterportal_started: >-
  {{ clusterportal_before.results[1].stdout | from_json | selectattr('state', '==', 'started') | map(attribute='name') }}
# What an operator has drained stays drained.
clusterportal_servers: >-
  {{ clusterportal_before.results[2].stdout | from_json | selectattr('address', 'in', clusterportal_addresses) | rejectattr('drained') }}
clusterportal_partitions: "{{ (clusterportal_before.results[3].stdout | from_json).partitions }}"
