# Prometheus alert rules for ClusterPortal. A node's series can come from several portal replicas and from its agent,
# so the rules aggregate over their sources. Job names must begin with "clusterportal".
# ClusterPortalProblem fires once for each problem of the status. The rules that end with "unless … clusterportal_verdict" stand in for
# it while nobody judges the cluster, as when its portal is down.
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

      # A portal exports these series, and so does an agent that has none. The alert keeps the problem's severity.
      - alert: ClusterPortalProblem
        expr: group by (cluster, code, severity) (clusterportal_problems{severity!="info", code!~"cluster-silent|waiting-for-agents"})
        for: 1m
        annotations:
          summary: "{{ $labels.cluster }} has the problem {{ $labels.code }}"
          description: Run "clusterportal status" to see its cause and remedy.

      - alert: ClusterPortalNoQuorum
        expr: |
          max by (cluster) (clusterportal_node_quorate) == 0
          unless on (cluster) clusterportal_node_mode{mode="observing"}
          unless on (cluster) clusterportal_verdict{grade!="unknown"}
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No known node of {{ $labels.cluster }} has quorum"
          description: Nodes without quorum stop their groups. Restore the lost nodes or the heartbeat network.

      - alert: ClusterPortalNodeLost
        expr: |
          label_replace(max by (cluster, peer) (clusterportal_peer_up and on (cluster, node) clusterportal_node_quorate == 1),
            "node", "$1", "peer", "(.*)") == 0
          unless on (cluster, node) clusterportal_node_mode{mode="observing"}
          unless on (cluster) clusterportal_verdict{grade!="unknown"}
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} has left {{ $labels.cluster }}"
          description: The nodes with quorum get no heartbeats from it.

      - alert: ClusterPortalAgentDisconnected
        expr: |
          max by (cluster, node) (clusterportal_node_reporting) == 0
          and on (cluster, node) (clusterportal_node_up == 1 or clusterportal_agent_portal_connected == 0)
          unless on (cluster) clusterportal_verdict{grade!="unknown"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} of {{ $labels.cluster }} runs but does not report to the portal"
          description: It still takes part in failover. The agent's log says why it cannot connect.

      - alert: ClusterPortalDuplicateVip
        expr: |
          count by (cluster, vip) (group by (cluster, vip, node) (clusterportal_vip_held unless clusterportal_vip_anycast)) > 1
          unless on (cluster) clusterportal_verdict{grade!="unknown"}
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Several nodes of {{ $labels.cluster }} hold {{ $labels.vip }}"
          description: The cluster may have a split-brain. Check the heartbeat paths and the quorum settings.

      # A node that nobody scrapes or hears may be running the group, so the last clause waits until all members are known.
      - alert: ClusterPortalGroupDown
        expr: |
          min by (cluster, group) (clusterportal_group_enabled) == 1
          unless on (cluster, group) clusterportal_group_state{state="started"}
          and on (cluster) clusterportal_node_mode{mode!="observing"}
          unless on (cluster, group) (
            clusterportal_group_enabled unless on (cluster, group) clusterportal_group_waiting
            and on (cluster) (
              label_replace(max by (cluster, peer) (clusterportal_peer_up) == 1, "node", "$1", "peer", "(.*)")
              unless on (cluster, node) clusterportal_agent_info
            )
          )
          unless on (cluster) clusterportal_verdict{grade!="unknown"}
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Group {{ $labels.group }} of {{ $labels.cluster }} runs nowhere"
          description: Run "clusterportal-agent status" on a node to see what the group waits for.

      - alert: ClusterPortalGroupBlocked
        expr: |
          group by (cluster, group, node) (clusterportal_group_state{state="blocked"})
          unless on (cluster) clusterportal_verdict{grade!="unknown"}
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Group {{ $labels.group }} of {{ $labels.cluster }} could not be stopped on {{ $labels.node }}"
          description: No other node starts it until the node is fenced or the group is cleaned up.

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

      - alert: ClusterPortalFenceDeviceDown
        expr: |
          max by (cluster, node, device) (clusterportal_fence_device_up) == 0
          unless on (cluster) clusterportal_verdict{grade!="unknown"}
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Fence device {{ $labels.device }} does not answer {{ $labels.node }} of {{ $labels.cluster }}"
          description: A failover that needs this device would wait for an operator.

      - alert: ClusterPortalRevisionRefused
        expr: max by (cluster, node) (increase(clusterportal_revisions_refused_total[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} of {{ $labels.cluster }} rejected a revision"
          description: Its revision-refused event gives the reason.

  - name: clusterportal-node
    rules:
      - alert: ClusterPortalPathDown
        expr: |
          group by (cluster, path) (clusterportal_path_up == 0 and on (cluster, node, peer) clusterportal_peer_up == 1)
          unless on (cluster) clusterportal_verdict{grade!="unknown"}
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Heartbeat path {{ $labels.path }} of {{ $labels.cluster }} is down"
          description: The nodes hear each other over another path. Repair this one before that fails too.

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

      - alert: ClusterPortalNodeWarning
        expr: |
          group by (cluster, node, code) (clusterportal_node_warning)
          unless on (cluster) clusterportal_verdict{grade!="unknown"}
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} of {{ $labels.cluster }} reports {{ $labels.code }}"
          description: Run "clusterportal-agent status" on the node, or look the code up at /manual/problems in the portal.

  - name: clusterportal-balancing
    rules:
      - alert: ClusterPortalServiceDown
        expr: |
          max by (cluster, service) (clusterportal_service_usable_servers and on (cluster, node) clusterportal_vip_held) == 0
          unless on (cluster) clusterportal_verdict{grade!="unknown"}
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Service {{ $labels.service }} of {{ $labels.cluster }} has no usable real server"
          description: Clients are refused, or reach only the fallback server.

      - alert: ClusterPortalRealServerDown
        expr: |
          min by (cluster, service, server) (clusterportal_real_server_up) == 0
          unless on (cluster) clusterportal_verdict{grade!="unknown"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Real server {{ $labels.server }} of {{ $labels.service }} in {{ $labels.cluster }} is down"
          description: The service's page shows why its health check fails.

      - alert: ClusterPortalCertificateExpiring
        expr: |
          min by (cluster, service, server) (clusterportal_real_server_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
          unless on (cluster) clusterportal_verdict{grade!="unknown"}
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.server }} in {{ $labels.cluster }} expires within two weeks"
          description: Renew it on the real server.
