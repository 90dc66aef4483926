# Run by AlertRuleTests: promtool test rules alerts.test.yml. Each case lists every alert that fires at its time.
rule_files: [../../../build/packaging/server/monitoring/alerts.yml]
evaluation_interval: 1m
tests:
  - name: a portal restart is quiet, an outage is not
    interval: 1m
    input_series:
      - { series: 'clusterportal_build_info{instance="p1"}', values: 1 stale 1 stale }
      - { series: 'up{job="clusterportal", instance="p1"}', values: 1 0 1 0x10 }
      - { series: 'up{job="other", instance="x"}', values: 0x10 }
    promql_expr_test:
      - { expr: &firing 'sum without (alertstate, severity) (ALERTS{alertstate="firing"})', eval_time: 2m, exp_samples: [] }
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="ClusterPortalAbsent"}', value: 1 }
          - { labels: '{alertname="ClusterPortalTargetDown", job="clusterportal", instance="p1"}', value: 1 }

  - name: a pair without a portal
    interval: 1m
    input_series:
      - { series: 'clusterportal_agent_info{cluster="web", node="lb1"}', values: 1x10 }
      - { series: 'clusterportal_problems{cluster="web", node="lb1", code="no-standby", severity="warning"}', values: 1x10 }
      - { series: 'clusterportal_problems{cluster="web", node="lb2", code="no-standby", severity="warning"}', values: 1x10 }
      - { series: 'clusterportal_problems{cluster="web", node="lb1", code="no-gate", severity="info"}', values: 1x10 }
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="ClusterPortalProblem", cluster="web", code="no-standby"}', value: 1 }

  - name: with a portal, each problem fires one rule, and a risk that the user has accepted none
    interval: 1m
    input_series:
      - { series: 'clusterportal_build_info{instance="p1"}', values: 1x30 }
      - { series: 'clusterportal_verdict{cluster="web", grade="warn", verdict="degraded"}', values: 1x30 }
      - { series: 'clusterportal_problems{cluster="web", code="condition-failed", severity="warning"}', values: 1x30 }
      - { series: 'clusterportal_problems{cluster="web", code="server-down", severity="warning"}', values: 1x30 }
      - { series: 'clusterportal_real_server_up{cluster="web", node="a", service="http", server="r1"}', values: 0x30 }
      - { series: 'clusterportal_node_warning{cluster="web", node="a", code="no-netdev-gate"}', values: 1x30 }
      - { series: 'clusterportal_failover_risks{cluster="web"}', values: 1x30 }
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="ClusterPortalProblem", cluster="web", code="condition-failed"}', value: 1 }
          - { labels: '{alertname="ClusterPortalProblem", cluster="web", code="server-down"}', value: 1 }

  - name: troubles of the portal
    interval: 1m
    input_series:
      - &portal { series: 'clusterportal_build_info{instance="p1"}', values: 1x30 }
      - { series: 'clusterportal_database_up{instance="p1"}', values: 0x30 }
      - { series: 'clusterportal_omitted_series{instance="p1"}', values: 7x30 }
      - { series: 'clusterportal_sign_in_failures_total{instance="p1"}', values: 0+3x30 }
      - { series: 'clusterportal_sign_in_failures_total{instance="p2"}', values: 0+3x30 }
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="ClusterPortalDatabaseDown", instance="p1"}', value: 1 }
          - { labels: '{alertname="ClusterPortalSeriesOmitted", instance="p1"}', value: 1 }
          - { labels: '{alertname="ClusterPortalSignInFailures"}', value: 1 }

  - name: a cluster is silent only if no replica and no agent speaks for it
    interval: 1m
    input_series:
      - *portal
      - { series: 'clusterportal_node_reporting{cluster="web", node="a", instance="p1"}', values: 0x30 }
      - { series: 'clusterportal_node_reporting{cluster="web", node="a", instance="p2"}', values: 1x2 0x28 }
      - { series: 'clusterportal_agent_info{cluster="web", node="a", instance="a"}', values: _x3 1x9 stale }
      - { series: 'clusterportal_agent_portal_connected{cluster="web", node="a", instance="a"}', values: _x3 0x9 stale }
      - { series: 'clusterportal_problems{cluster="web", code="cluster-silent", severity="warning"}', values: _x3 1x27 }
    promql_expr_test:
      - { expr: *firing, eval_time: 2m, exp_samples: [] }
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="ClusterPortalProblem", cluster="web", code="cluster-silent"}', value: 1 }
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="ClusterPortalClusterSilent", cluster="web"}', value: 1 }

  - name: events count once for all sources, and a restarted agent adds none
    interval: 1m
    input_series:
      - *portal
      - { series: 'clusterportal_group_failures_total{cluster="web", node="a", instance="p1"}', values: 0 1x30 }
      - { series: 'clusterportal_group_failures_total{cluster="web", node="a", instance="p2"}', values: 0 1x30 }
      - { series: 'clusterportal_group_failures_total{cluster="web", node="a", instance="a"}', values: 0 1x30 }
      - { series: 'clusterportal_group_failures_total{cluster="web", node="b"}', values: 0x2 5x28 }
      - { series: 'clusterportal_group_failures_total{cluster="web", node="c"}', values: 9 9 0x28 }
      - { series: 'clusterportal_fencings_total{cluster="web", node="b", result="failed"}', values: 0 1x30 }
      - { series: 'clusterportal_fencings_total{cluster="web", node="a", result="done"}', values: 0 1x30 }
      - { series: 'clusterportal_revisions_refused_total{cluster="web", node="a"}', values: 0 1x30 }
      - { series: 'clusterportal_last_failover_timestamp_seconds{cluster="web", group="vip"}', values: 60x30 }
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="ClusterPortalGroupFailing", cluster="web", node="b"}', value: 1 }
          - { labels: '{alertname="ClusterPortalFencingFailed", cluster="web", node="b"}', value: 1 }
          - { labels: '{alertname="ClusterPortalRevisionRefused", cluster="web", node="a"}', value: 1 }
          - { labels: '{alertname="ClusterPortalFailover", cluster="web", group="vip"}', value: 1 }
      - { expr: *firing, eval_time: 25m, exp_samples: [] }

  - name: a path that loses heartbeats
    interval: 1m
    input_series:
      - *portal
      - { series: 'clusterportal_path_loss_ratio{cluster="web", node="a", peer="b", path="lan"}', values: 0.25x30 }
    promql_expr_test:
      - { expr: *firing, eval_time: 1m, exp_samples: [] }
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - { labels: '{alertname="ClusterPortalPathLossy", cluster="web", path="lan"}', value: 1 }

  - name: a hung loop, a late one, and an agent that has gone
    interval: 1m
    input_series:
      - *portal
      - { series: 'clusterportal_agent_deadlines_total{cluster="web", node="a"}', values: 0+100x3 300x26 }
      - { series: 'clusterportal_agent_deadlines_total{cluster="web", node="b"}', values: 0+100x30 }
      - { series: 'clusterportal_agent_late_deadlines_total{cluster="web", node="b"}', values: 0+5x30 }
      - { series: 'clusterportal_agent_deadlines_total{cluster="web", node="c"}', values: 0 100 100 stale }
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="ClusterPortalAgentStalled", cluster="web", node="a"}', value: 1 }
          - { labels: '{alertname="ClusterPortalAgentLate", cluster="web", node="b"}', value: 1 }
