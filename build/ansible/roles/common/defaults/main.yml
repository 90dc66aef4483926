---
clusterportal_cli_host: "{{ groups['clusterportal_portal'][0] }}"
clusterportal_cluster: ""
clusterportal_node_name: "{{ ansible_facts['hostname'] }}"
clusterportal_timeout: 600
