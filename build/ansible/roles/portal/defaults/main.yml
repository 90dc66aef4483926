---
clusterportal_url: "https://{{ ansible_facts['fqdn'] }}:5443"
