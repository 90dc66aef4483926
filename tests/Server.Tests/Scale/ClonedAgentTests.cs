using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;

namespace ClusterPortal.Server.Tests.Scale;

/// <summary>Two machines with one agent's key, at one replica or at two.</summary>
[Trait("Suite", "extended")]
public sealed class ClonedAgentTests(TwoReplicas replicas) : IClassFixture<TwoReplicas>, IAsyncLifetime
{
    private const string Warning = "cloned 127.0.0.1, 127.0.0.1";

    private readonly string _cluster = Samples.Name();
    private readonly CancellationTokenSource _end = new();
    private readonly List<TestAgent> _agents = [];
    private readonly List<Task> _reporting = [];
    private TestAgent _original = null!;

    public async Task InitializeAsync()
    {
        await replicas.First.CreateAsync(Samples.Topology(_cluster));
        _agents.Add(_original = await TestAgent.ConnectAsync(replicas.First, _cluster, "lb1"));
        await HelloAsync(_original, "original");
        await _original.ReportAsync(Report("original", 1));
        await UntilAsync(replicas.Second, n => n is { Connected: true, Report: not null });
    }

    public async Task DisposeAsync()
    {
        await _end.CancelAsync();
        await Task.WhenAll(_reporting);
        foreach (var agent in _agents)
            await agent.DisposeAsync();
        _end.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_clone_is_refused_with_the_reason_and_every_replica_shows_the_fault(bool atOtherReplica)
    {
        KeepReporting(_original, sequence => Report("original", sequence));
        var refusal = await RefusalAsync(atOtherReplica ? replicas.Second : replicas.First, "clone");
        Assert.Contains("Two machines use the identity of lb1: 127.0.0.1 and this one, 127.0.0.1", refusal, StringComparison.Ordinal);

        foreach (var portal in (PortalFixture[])[replicas.First, replicas.Second])
        {
            var status = await UntilAsync(portal, n => n.Report!.Warnings.Contains(Warning));
            Assert.Equal("original", status.Nodes[0].Report!.Incarnation);
            var problems = ClusterView.Of(status, status.Nodes[0].ReportedAt!.Value).Problems;
            Assert.Equal(ProblemSeverity.Warning, Assert.Single(problems, p => p.Code == NodeWarning.Cloned).Severity);
        }

        Assert.False(_original.Closed.Task.IsCompleted);
        await Assert.ThrowsAsync<HubException>(() => _agents[^1].EventsAsync(TestAgent.Event(1, EventKind.AgentStarted)));
    }

    [Theory]
    [InlineData("original", false)] // a reconnection, whose old connection is still open
    [InlineData("original", true)]
    [InlineData("rebooted", false)]
    [InlineData("rebooted", true)]
    public async Task An_agent_whose_earlier_connection_has_fallen_silent_is_no_clone(string incarnation, bool atOtherReplica)
    {
        var portal = atOtherReplica ? replicas.Second : replicas.First;
        var again = await ConnectAsync(portal);
        await HelloAsync(again, incarnation);
        await again.ReportAsync(Report(incarnation, 2));
        var status = await UntilAsync(portal, n => n.Report!.Sequence == 2);
        Assert.Empty(status.Nodes[0].Report!.Warnings);
    }

    [Fact]
    public async Task A_successor_is_no_clone_of_the_agent_that_hands_over_to_it()
    {
        var successor = await ConnectAsync(replicas.First);
        var hello = HelloAsync(successor, "successor");
        await _original.Hub.StopAsync();
        await hello;
        await successor.ReportAsync(Report("successor", 1));
        var status = await UntilAsync(replicas.First, n => n is { Connected: true, Report.Incarnation: "successor" });
        Assert.Empty(status.Nodes[0].Report!.Warnings);
    }

    [Fact]
    public async Task A_clone_that_connected_first_gives_way_to_the_machine_that_the_peers_reach()
    {
        var peer = await TestAgent.ConnectAsync(replicas.First, _cluster, "lb2");
        _agents.Add(peer);
        KeepReporting(peer, sequence => TestAgent.Report("lb2", sequence) with { Peers = [new() { Node = "lb1", Up = true }] });
        KeepReporting(_original, sequence => Report("original", sequence));
        await replicas.First.UntilAsync(_cluster, s => s.Nodes[1].Report is not null);

        var member = await ConnectAsync(replicas.First);
        await HelloAsync(member, "member");
        KeepReporting(member, sequence => Report("member", sequence) with { Peers = [new() { Node = "lb2", Up = true }] });
        await RefusalAsync(replicas.First, "original");
        await UntilAsync(replicas.First, n => n.Report is { Incarnation: "member", Warnings: [Warning] });
    }

    /// <summary>As when both connect at the same moment: neither replica has asked the other.</summary>
    [Fact]
    public async Task Of_two_machines_that_two_replicas_have_let_in_one_is_closed()
    {
        var clone = await ConnectAsync(replicas.Second);
        await clone.ReportAsync(Report("clone", 1));
        await HelloAsync(clone, "clone");
        KeepReporting(_original, sequence => Report("original", sequence));
        KeepReporting(clone, sequence => Report("clone", sequence));
        await Task.WhenAny(_original.Closed.Task, clone.Closed.Task).WaitAsync(TimeSpan.FromMinutes(1));

        var (loser, kept) = clone.Closed.Task.IsCompleted ? (replicas.Second, "original") : (replicas.First, "clone");
        await RefusalAsync(loser, kept == "clone" ? "original" : "clone");
        await UntilAsync(loser, n => n.Report is { Warnings: [Warning] } && n.Report.Incarnation == kept);
    }

    private static NodeReport Report(string incarnation, long sequence) =>
        TestAgent.Report("lb1", sequence) with { Incarnation = incarnation };

    private static Task<AgentWelcome> HelloAsync(TestAgent agent, string incarnation) =>
        agent.Hub.InvokeAsync<AgentWelcome>(nameof(IAgentHub.Hello), new AgentHello("test", incarnation, 0, ""));

    private Task<ClusterStatus> UntilAsync(PortalFixture portal, Func<NodeStatus, bool> holds) =>
        portal.UntilAsync(_cluster, status => holds(status.Nodes[0]));

    private async Task<string> RefusalAsync(PortalFixture portal, string incarnation)
    {
        var clone = await ConnectAsync(portal);
        return (await Assert.ThrowsAsync<HubException>(() => HelloAsync(clone, incarnation))).Message;
    }

    private async Task<TestAgent> ConnectAsync(PortalFixture portal)
    {
        _agents.Add(await _original.CopyAsync(portal));
        return _agents[^1];
    }

    private void KeepReporting(TestAgent agent, Func<long, NodeReport> report) => _reporting.Add(Task.Run(async () =>
    {
        for (var sequence = 2; !_end.IsCancellationRequested && !agent.Closed.Task.IsCompleted; sequence++)
        {
            await agent.ReportAsync(report(sequence)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // the portal may close it
            await Task.Delay(100);
        }
    }));
}
