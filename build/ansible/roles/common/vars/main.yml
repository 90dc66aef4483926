---
clusterportal_cli: "clusterportal {{ '--cluster ' ~ clusterportal_cluster | quote if clusterportal_cluster else '' }}"
# Each wait asks every three seconds.
clusterportal_retries: "{{ clusterportal_timeout | int // 3 + 1 }}"
# In check mode, a package that would be installed cannot be asked anything.
clusterportal_usable: "{{ not (ansible_check_mode and clusterportal_program is defined and not clusterportal_program.stat.exists) }}"
