using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Alerting;

namespace ClusterPortal.Server.Trials;

/// <summary>The parts of the portal that a staged rollout uses.</summary>
public sealed record RolloutServices(TopologyService Topologies, RevisionStore Revisions, OperationStore Operations, ClusterTurns Turns,
    LiveClusters Live, ClusterLoader Loader, AgentCommands Agents, RollbackAlert Alert, PortalEvents Events, EventStore History,
    TimeProvider Time);
