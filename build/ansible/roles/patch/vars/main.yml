---
clusterportal_reason: Patching with Ansible
clusterportal_action: "--reason {{ clusterportal_reason | quote }} --timeout {{ clusterportal_timeout | int }}"
clusterportal_state: >-
  {{ clusterportal_before.results[0].stdout | from_json | selectattr('name', '==', clusterportal_node_name) | map(attribute='state')
  | first | default('not in the topology') }}
clusterportal_started: >-
  {{ clusterportal_before.results[1].stdout | from_json | selectattr('state', '==', 'started') | map(attribute='name') }}
# What an operator has drained stays drained.
clusterportal_servers: >-
  {{ clusterportal_before.results[2].stdout | from_json | selectattr('address', 'in', clusterportal_addresses) | rejectattr('drained') }}
clusterportal_partitions: "{{ (clusterportal_before.results[3].stdout | from_json).partitions }}"
# An operator's own silence of the node stays as it is.
clusterportal_silenced: >-
  {{ (clusterportal_before.results[4].stdout | from_json).silences | selectattr('node', 'defined')
  | selectattr('node', '==', clusterportal_node_name) | rejectattr('reason', '==', clusterportal_reason) | list | length > 0 }}
