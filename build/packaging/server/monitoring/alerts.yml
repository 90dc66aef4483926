# Prometheus alert rules for ClusterPortal. A node's series can come from several portal replicas and from its agent,
# so the rules aggregate over their sources. Job names must begin with "clusterportal".
groups:
  - name: clusterportal-portal
    rules:
      # No portal is expected where agents are scraped and none of them has one.
      - alert: ClusterPortalAbsent
        expr: absent(clusterportal_build_info) unless on () (clusterportal_agent_info unless on () clusterportal_agent_portal_connected)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "No portal can be scraped"
          description: Clusters keep running and failing over, but the portal sends no alerts. Check the service and the scrape token.

      - alert: ClusterPortalTargetDown
        expr: up{job=~"clusterportal.*"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          description: Check that the portal or agent runs and that its port is open.

      - alert: ClusterPortalDatabaseDown
        expr: clusterportal_database_up == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Portal {{ $labels.instance }} cannot reach its database"
          description: Changes are refused and the portal sends no alerts. Clusters keep running.

      - alert: ClusterPortalSignInFailures
        expr: sum(increase(clusterportal_sign_in_failures_total[10m])) > 50
        labels: { severity: warning }
        annotations:
          summary: "More than 50 sign-ins failed in 10 minutes"
          description: The audit log shows the names and addresses.

      - alert: ClusterPortalSeriesOmitted
        expr: clusterportal_omitted_series > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} leaves out series"
          description: A node has more than 10,000 series of one metric. These rules do not see the rest.

  - name: clusterportal-cluster
    rules:
      - alert: ClusterPortalClusterSilent
        expr: |
          max by (cluster) (clusterportal_node_reporting) == 0
          unless on (cluster) clusterportal_agent_info
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No node of {{ $labels.cluster }} is heard"
          description: The nodes are down, or cut off from both the portal and Prometheus. Check whether the VIPs answer.

      # A portal exports these series, and so does an agent that reaches none. The alert keeps the problem's severity.
      # The last clause leaves out what the rule above says.
      - alert: ClusterPortalProblem
        expr: |
          group by (cluster, code, severity) (clusterportal_problems{severity!="info"})
          unless on (cluster, code) (
            clusterportal_problems{code=~"cluster-silent|waiting-for-agents"} unless on (cluster) clusterportal_agent_info
          )
        for: 1m
        annotations:
          summary: "{{ $labels.cluster }} has the problem {{ $labels.code }}"
          description: Run "clusterportal status" to see its cause and remedy.

      - alert: ClusterPortalGroupFailing
        expr: max by (cluster, node) (increase(clusterportal_group_failures_total[15m])) > 2
        labels: { severity: warning }
        annotations:
          summary: "Groups fail repeatedly on {{ $labels.node }} of {{ $labels.cluster }}"
          description: The Events page names the resource and the reason.

      - alert: ClusterPortalFailover
        expr: time() - max by (cluster, group) (clusterportal_last_failover_timestamp_seconds) < 600
        labels: { severity: info }
        annotations:
          summary: "Group {{ $labels.group }} of {{ $labels.cluster }} has moved to another node"
          description: The Events page shows the cause.

      - alert: ClusterPortalFencingFailed
        expr: max by (cluster, node) (increase(clusterportal_fencings_total{result="failed"}[10m])) > 0
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.node }} of {{ $labels.cluster }} failed to fence another node"
          description: Groups may be waiting. Fix the fence device, or power the lost node off and confirm that.

      - alert: ClusterPortalRevisionRefused
        expr: max by (cluster, node) (increase(clusterportal_revisions_refused_total[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} of {{ $labels.cluster }} rejected a revision"
          description: Its revision-refused event gives the reason.

  - name: clusterportal-node
    rules:
      - alert: ClusterPortalPathLossy
        expr: max by (cluster, path) (clusterportal_path_loss_ratio) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Heartbeat path {{ $labels.path }} of {{ $labels.cluster }} loses packets"
          description: More than 10% are lost, which can cause a needless failover.

      - alert: ClusterPortalAgentStalled
        expr: max by (cluster, node) (increase(clusterportal_agent_deadlines_total[2m])) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The agent on {{ $labels.node }} of {{ $labels.cluster }} has stopped sending heartbeats"
          description: Its other metrics are out of date. Restart the agent.

      - alert: ClusterPortalAgentLate
        expr: max by (cluster, node) (increase(clusterportal_agent_late_deadlines_total[10m])) > 10
        labels: { severity: warning }
        annotations:
          summary: "Heartbeats of {{ $labels.node }} of {{ $labels.cluster }} are often late"
          description: The machine is overloaded or is being paused. Fix that, or raise deadtime.
