---
clusterportal_reason: Patching with Ansible
clusterportal_action: "--reason {{ clusterportal_reason | quote }} --timeout {{ clusterportal_timeout | int }}"
clusterportal_state: >-
  {{ clusterportal_before.results[0].stdout | from_json | selectattr('name', '==', clusterportal_node_name) | map(attribute='state')
  | first | default('not in the topology') }}
clusterportal_own_node: "{{ [] if clusterportal_state == 'not in the topology' else [clusterportal_node_name] }}"
clusterportal_entries: "{{ clusterportal_before.results[1].stdout | from_json | selectattr('address', 'in', clusterportal_addresses) }}"
clusterportal_is_only_server: >-
  {{ clusterportal_own_node | length == 0 and clusterportal_entries | length > 0 and 'clusterportal_nodes' not in group_names }}
clusterportal_servers: "{{ clusterportal_entries | rejectattr('drained') }}"
clusterportal_used_addresses: "{{ clusterportal_servers | map(attribute='address') | unique }}"
# What an operator has drained stays drained. in-service would end every drain of an address, so undrain returns its other servers.
clusterportal_undrain_addresses: "{{ clusterportal_entries | selectattr('drained') | map(attribute='address') }}"
# A return fails if the machine gets no clients afterwards. With these reasons, it got none before the run either.
clusterportal_idle_as_before: stays in standby, because out-of-service did not|its weight is 0, or its check is off
# An operator's own silence of the node stays as it is.
clusterportal_silenced: >-
  {{ (clusterportal_before.results[2].stdout | from_json).silences | selectattr('node', 'defined')
  | selectattr('node', '==', clusterportal_node_name) | rejectattr('reason', '==', clusterportal_reason) | list | length > 0 }}
