# An example. Change the addresses, and write the portal's Metrics:Token to the token file.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: clusterportal
    scheme: https
    # tls_config: { ca_file: /etc/prometheus/tls-ca.pem } # for a generated certificate: copy it from /var/lib/clusterportal
    authorization:
      credentials_file: /etc/prometheus/clusterportal.token
    static_configs:
      - targets: ["portal.example:5443"] # every replica by its own address, not through a load balancer

  - job_name: clusterportal-agent
    static_configs:
      - targets: ["192.0.2.11:9469", "192.0.2.12:9469"]
