using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.SignalR.Client;

namespace ClusterPortal.Server.Tests.Trials;

/// <summary>An agent that takes what it is given, reports five times a second, and can be told to fare badly with a revision.</summary>
public sealed class PlayedAgent : IAsyncDisposable
{
    private readonly TestAgent _agent;
    private readonly ClusterTopology _topology;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _reporting;
    private long _revision;
    private long _sequence;

    private PlayedAgent(TestAgent agent, ClusterTopology topology, string node, string owner)
    {
        (_agent, _topology, Node, Owner) = (agent, topology, node, owner);
        agent.Hub.On(nameof(IAgentClient.ApplyRevision), (RevisionEnvelope r) => Take(r.Number));
        agent.Hub.On(nameof(IAgentClient.ApplyKeys), (KeyRing keys) => Keys = keys);
        agent.Hub.On(nameof(IAgentClient.Execute), (AgentCommand c) =>
        {
            Executes(c);
            return Task.FromResult(new CommandResult(true, Findings: [$"{c.Verb} on {node}"])
            {
                Description = Describes?.Invoke(c.Agent),
                Draft = c.Draft is { } draft ? Checks?.Invoke(draft) : null,
            });
        });
        _reporting = ReportAsync();
    }

    public string Node { get; }

    /// <value>The node that it reports as the coordinator and the owner of all groups.</value>
    public string Owner { get; set; }

    /// <value>Every revision that it was given, in order; once, also when it hears later that the revision stays.</value>
    public List<long> Taken { get; } = [];

    /// <value>Its answer about an OCF or fence agent; null: it is too old to give one.</value>
    public Func<string?, AgentDescription?>? Describes { get; set; }

    /// <value>Its answer about a draft; null: it is too old to give one.</value>
    public Func<DraftCheck, DraftAnswer>? Checks { get; set; }

    public Action<AgentCommand> Executes { get; set; } = _ => { };

    public Func<NodeReport, NodeReport> Adjusts { get; set; } = report => report;

    public KeyRing? Keys { get; private set; }

    /// <value>A node that it does not hear.</value>
    public string? Misses { get; set; }

    /// <value>With this revision it hears nobody.</value>
    public long DeafWith { get; init; }

    /// <value>It reports no later revision than this, so a trial waits for it.</value>
    public long ReportsUpTo { get; set; } = long.MaxValue;

    public static async Task<PlayedAgent> StartAsync(PortalFixture portal, ClusterTopology topology, string node, string owner, long deafWith = 0)
    {
        var agent = await TestAgent.ConnectAsync(portal, topology.Name, node);
        var played = new PlayedAgent(agent, topology, node, owner) { DeafWith = deafWith };
        var welcome = await agent.HelloAsync();
        played.Keys ??= welcome.Keys;
        if (welcome.Revision is { } revision)
            played.Take(revision.Number);
        return played;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _reporting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _agent.DisposeAsync();
        _stop.Dispose();
    }

    private void Take(long revision)
    {
        lock (Taken)
        {
            if (Taken.LastOrDefault() != revision)
                Taken.Add(revision);
        }

        Volatile.Write(ref _revision, revision);
    }

    private async Task ReportAsync()
    {
        while (true)
        {
            await Task.Delay(200, _stop.Token);
            var revision = Math.Min(Volatile.Read(ref _revision), ReportsUpTo);
            if (revision == 0)
                continue;
            var report = Pictures.Report(_topology, Node, Owner, revision, ++_sequence) with { KeyIds = Keys is { } k ? [k.SendWith, .. k.Keys.Select(x => (int)x.Id).Where(i => i != k.SendWith)] : [] };
            report = Adjusts(report);
            await _agent.ReportAsync(revision == DeafWith ? report with { Peers = [] } : report with { Peers = [.. report.Peers.Where(p => p.Node != Misses)] });
        }
    }
}
