using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Agent.Host.Health.Conditions;
using ClusterPortal.Agent.Host.Health.Verification;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>Keeps the IPVS table as the topology and the health checks want it.</summary>
internal sealed class DirectingPart : IBalancer, IReportSource, IAsyncDisposable
{
    public DirectingPart(StatePart state)
    {
        var host = state.Host;
        Director = new(state.Node, host.Kernel, host.InMemoryTable, new TableMemory(host.State.TableFile),
            new DirectorMemory(host.State.DirectorFile), state.Events, state.Board.Changed, host.Loggers)
        {
            ReadinessChanged = state.Conditions.RaiseSoon,
            Signals = new(state.Signals),
        };
        state.Board.Published += report => Director.Hear(report.Peers, report.Membership.Quorate);
    }

    public Director Director { get; }

    public Sentence? Unusable => Director.Unusable;

    public IReadOnlySet<IPAddress> OwnAddresses => Director.OwnAddresses;

    public void SeeTraffic(IReadOnlyList<ServerTraffic> servers) => Director.SeeTraffic(servers);

    public Sentence? FailbackWaitsFor(string group) => Director.FailbackWaitsFor(group);

    public IEnumerable<ConditionReport> DeadServices(IReadOnlyList<Group> groups) => Director.DeadServices(groups);

    public IReadOnlyDictionary<string, ServerReach> Reach() => Director.Reach();

    public Func<CheckOutcome>? OwnerTestOf(string service) => Director.OwnerTestOf(service) is { } test ? test.Run : null;

    public NodeReport AddTo(NodeReport report) =>
        report with { Table = Director.Report, Checks = Director.Checks, Warnings = [.. report.Warnings, .. Director.Warnings] };

    public ValueTask DisposeAsync() => Director.DisposeAsync();
}
