all:
  vars:
    ansible_user: root
    ansible_become: false
    ansible_python_interpreter: /usr/bin/python3
    clusterportal_repository: http://10.77.2.254:8000
    clusterportal_topology: "{{ inventory_dir }}/cluster.yaml"
    clusterportal_url: https://10.77.2.4:5443
    clusterportal_server_settings:
      Metrics:Token: a-secret-of-the-inventory
    clusterportal_agent_settings:
      metrics: "{{ ansible_host }}:9469"
clusterportal_portal:
  hosts:
    web2:
clusterportal_nodes:
  hosts:
    lb1: { ansible_host: 10.77.2.1 }
    lb2: { ansible_host: 10.77.2.2 }
    web1: { ansible_host: 10.77.2.3 }
    web2: { ansible_host: 10.77.2.4 }
