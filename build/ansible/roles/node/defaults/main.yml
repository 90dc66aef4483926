---
clusterportal_agent_settings: {}
