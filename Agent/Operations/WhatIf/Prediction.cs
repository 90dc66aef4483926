using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>
/// Plays the agents' own decisions on from how the cluster stands: first the virtual cluster is brought to where the real one is,
/// then what is asked about happens to it.
/// </summary>
public sealed class Prediction
{
    private const int MostEvents = 500;

    /// <summary>How far ahead a change is followed at least: a failback may wait for some seconds.</summary>
    private const int ChangeSeconds = 30;

    /// <summary>An agent takes a ping group for lost after three rounds without an answer.</summary>
    private static readonly TimeSpan PingLostAfter = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan PingRound = TimeSpan.FromSeconds(1);

    private readonly ClusterStatus _status;
    private readonly ClusterTopology _topology;
    private readonly VirtualCluster _cluster;
    private readonly Dictionary<string, string?> _owners;
    private readonly List<Sentence> _notes = [];
    private readonly List<LinkCut> _cutsNow;

    /// <summary>What the virtual nodes follow before the question.</summary>
    private ClusterTopology _due;

    private IReadOnlyList<(string Node, ConditionReport Result)> _tried = [];

    /// <param name="status">How the cluster stands.</param>
    /// <param name="topology">The one that the nodes run, with its secrets or without.</param>
    /// <param name="cancellationToken">Also ends the questions that are asked of this prediction.</param>
    public Prediction(ClusterStatus status, ClusterTopology topology, CancellationToken cancellationToken = default)
    {
        status = status.WithoutWatch();
        if (QuorumChange.Pending(status, topology) is { } change)
        {
            topology = change.InForce(topology);
            _notes.Add($"The previous quorum rule applies until these nodes have joined: {string.Join(", ", change.WaitingFor)}.");
        }

        (_status, _topology, _due) = (status, topology, topology);
        _owners = topology.Groups.ToDictionary(g => g.Name, g => RunnerOf(g.Name), StringComparer.Ordinal);
        var nodes = topology.Nodes.Select(n => (n.Name, ReportOf(n.Name))).ToList();
        _cluster = new(Pinned(), nodes, new KnownHosts(status, topology), new VirtualTime(cancellationToken));
        _cutsNow = CutsNow();
        TellPings(topology, []);
        _cluster.Settle();

        UpdateClones();
        // Only now, because a service does not start while a node is missing, although it goes on running.
        var off = topology.Nodes.Where(n => !IsOn(n)).ToList();
        off.ForEach(n => _cluster[n.Name]!.PowerOff());
        foreach (var node in _cluster.Nodes.Where(node => HasNoLink(ReportOf(node.Name))))
            node.Take(new LinksChanged([new HostLink("", Carrier: false, Heartbeats: true, Clients: true)]));
        _cutsNow.ForEach(_cluster.Cut);
        if (off.Count + _cutsNow.Count > 0)
            _cluster.Settle();
        foreach (var fenced in off.Where(n => KnownOff.WasFenced(ClusterView.Of(status), n.Name)))
            _cluster.WasFenced(fenced.Name);
        TellConditions(topology);
        _cluster.Follow(topology);
        foreach (var node in _cluster.Nodes)
        {
            // An owner goes on standby only now, because it keeps its groups while they are unmanaged or it is in maintenance.
            var report = ReportOf(node.Name);
            var standby = new StandbyChanged(report?.Membership.Standby == true, By: "");
            node.Take(new InputBatch([standby, new FailuresKnown(report?.Groups ?? [], report?.Membership.StandbyResource)]));
        }

        _cluster.Settle();
        PutBack();
        _cluster.Changed.Clear();
    }

    /// <value>Nodes that the draft adds or readdresses, and that hear the others with it. Other nodes stay away or cut off.</value>
    internal IReadOnlyList<string> Joining { get; init; } = [];

    /// <summary>Plays what has been admitted but may not show in the reports yet, so that the question starts from its result.</summary>
    /// <param name="due">Null: the nodes run it already.</param>
    internal Prediction After(ClusterTopology? due, IReadOnlyList<OperationRequest> actions)
    {
        if (due is null && actions.Count == 0)
            return this;
        if (due is not null)
        {
            Follow(_due = due);
            _cluster.Settle();
        }

        foreach (var action in actions)
        {
            Act(action);
            _cluster.Settle();
        }

        foreach (var group in _due.Groups)
            _owners[group.Name] = _cluster.OwnerOf(group.Name);
        return this;
    }

    /// <summary>What would happen. To be asked once.</summary>
    /// <param name="draft">The topology that takes the place of the newest; null: none.</param>
    public WhatIfAnswer Answer(WhatIfQuestion question, ClusterTopology? draft) =>
        KnownLeases.AddTo(Answer(question, draft, action: null, new KnownHosts(_status, _topology), toTheEnd: false), question, _status);

    /// <summary>What a change or an operator's action would do, until the cluster has come to rest. To be asked once.</summary>
    internal ChangeOutcome Change(ClusterTopology? draft, OperationRequest? action, KnownHosts hosts)
    {
        var (before, underWay) = (_cluster.Reports(), _cluster.Changed.ToList());
        var answer = Answer(new WhatIfQuestion { Seconds = ChangeSeconds, PingsLost = hosts.SilentPings },
            draft, action, hosts, toTheEnd: true);
        return new(answer, _cluster.Serving, _cluster.IsWhole)
        {
            Before = before,
            UnderWay = underWay,
            After = _cluster.Reports(),
            Steps = _cluster.Steps,
            Fenced = _cluster.Fenced,
        };
    }

    /// <summary>What the return from this draft would do. To be asked once.</summary>
    internal ChangeOutcome Rollback(ClusterTopology draft, KnownHosts hosts)
    {
        Change(draft, action: null, hosts);
        foreach (var node in hosts.Isolated)
            _cluster.Join(node);
        return Change(_due, action: null, new KnownHosts(_status, _topology));
    }

    private WhatIfAnswer Answer(WhatIfQuestion question, ClusterTopology? draft, OperationRequest? action, KnownHosts hosts, bool toTheEnd)
    {
        _cluster.Begin(hosts);
        _tried = hosts.Tried;
        if (action is not null)
            Act(action);
        foreach (var node in Joining)
            _cluster.Join(node);
        var lostPaths = hosts.Isolated.SelectMany(node => _cluster.Nodes.Select(peer => new LinkCut(node, peer.Name)));
        foreach (var cut in question.Cuts.Concat(lostPaths))
            _cluster.Cut(cut);
        foreach (var lost in question.NodesLost)
            _cluster[lost]?.PowerOff();
        if (draft is not null)
        {
            // A constraint may be repeated any number of times, and the planner would read each copy at every step.
            draft = draft with { Groups = [.. draft.Groups.Select(g => g with { Constraints = [.. g.Constraints.Distinct()] })] };
            Follow(draft);
            if (Joining.Count > 0)
            {
                foreach (var node in Joining)
                    _cluster.Boot(node);
                TellConditions(draft);
                TellPings(draft, []);
            }
        }

        if (question.PingsLost.Count > 0)
            _cluster.Time.After(PingLostAfter, () => TellPings(draft ?? _topology, question.PingsLost));
        if (question.SwitchRebootSeconds is { } seconds)
            RebootSwitch(TimeSpan.FromSeconds(seconds), question, draft ?? _due);
        else
            _cluster.Run(TimeSpan.FromSeconds(question.Seconds));
        if (toTheEnd)
            _cluster.Finish();
        if (!_cluster.IsWhole)
            _notes.Add($"The cluster is large: the prediction ends early, {(_cluster.Told is [.., var last] ? last.AtMs : 0) / 1000:0} s ahead.");
        if (_cluster.Told.Any(told => told.Kind == EventKind.NodeFenced))
            _notes.Add($"Fencing is assumed to succeed within a second, and a fenced node to stay off.");
        var after = draft ?? _due;
        var reports = _cluster.Reports();
        return new()
        {
            Partitions = Outcomes.Partitions([.. reports.Where(r => after.Nodes.Any(n => n.Name == r.Node))]),
            Groups = [.. after.Groups.Select(g => Group(g.Name, reports))],
            Services = Services(after, question.ServersLost),
            Timeline = [.. _cluster.Told.Take(MostEvents)],
            Notes = [.. _notes.Select(Sentence.Text)],
        };
    }

    /// <summary>How the cluster would stand at the end of each step of a drill. To be asked once.</summary>
    public IReadOnlyList<DrillOutcome> Answer(IReadOnlyList<DrillStep> steps)
    {
        var outcomes = new List<DrillOutcome>(steps.Count);
        foreach (var step in steps)
        {
            _cluster.Join();
            _cutsNow.ForEach(_cluster.Cut);
            foreach (var cut in step.Cuts)
                _cluster.Cut(cut with { BothWays = true });
            _cluster.Run(TimeSpan.FromSeconds(step.Seconds));
            outcomes.Add(Outcomes.Of(_cluster.Reports(), _topology.Groups.Select(g => g.Name)));
        }

        return outcomes;
    }

    /// <summary>Where the groups run once the cluster has come to rest after a failure. To be asked once.</summary>
    internal FailureOutcome Lose(string? node, List<LinkCut> cuts)
    {
        var before = Runners();
        cuts.ForEach(_cluster.Cut);
        if (node is not null)
            _cluster[node]?.PowerOff();
        _cluster.Recover();
        return new(before, Runners(), _cluster.Reports(), _cluster.IsWhole, _cluster.Time.Steps);
    }

    private void RebootSwitch(TimeSpan length, WhatIfQuestion question, ClusterTopology topology)
    {
        if (length > PingLostAfter)
        {
            var all = _cluster.Nodes.SelectMany(_ => topology.PingGroups, (node, group) => new PingLoss(node.Name, group.Name)).ToList();
            _cluster.Time.After(PingLostAfter, () => TellPings(topology, all));
            _cluster.Time.After(length + PingRound, () => TellPings(topology, question.PingsLost));
        }

        var watchdogs = _cluster.Nodes.Where(node => node.Watchdog > TimeSpan.Zero)
            .Select(node => new VirtualWatchdog(node, _cluster.Time)).ToList();
        new VirtualSwitch(_cluster, topology, links => TellConditions(topology, links)).Reboot(length);
        _cluster.Run(TimeSpan.FromSeconds(question.Seconds));
        _notes.AddRange(new SwitchNotes(_cluster, topology, length, watchdogs).All());
    }

    private void Follow(ClusterTopology topology)
    {
        TellConditions(topology);
        TellPings(topology, []);
        _cluster.Follow(topology);
    }

    /// <summary>The actions that agents carry out. The others change the topology.</summary>
    private void Act(OperationRequest action)
    {
        var (group, target) = (action.Group ?? "", action.Target ?? action.Node ?? "");
        switch (action.Kind)
        {
            case OperationKind.Standby or OperationKind.Online:
                _cluster[action.Node ?? ""]?.Take(new StandbyChanged(action.Kind == OperationKind.Standby, By: ""));
                break;
            case OperationKind.Move or OperationKind.Release:
                Move(group, action.Target);
                break;
            case OperationKind.Cleanup:
                _cluster.Nodes.Where(n => n.Name == (action.Node ?? n.Name)).ToList().ForEach(n => CleanUp(n, group));
                break;
            case OperationKind.Restart:
                _cluster.Nodes.Where(n => n.Answers(group)).ToList().ForEach(n => n.Take(new RestartRequested(group)));
                break;
            case OperationKind.Fence:
                _cluster.Nodes.Where(n => n.Name != target).ToList().ForEach(n => n.Take(new FenceRequested(target)));
                break;
        }
    }

    private void CleanUp(VirtualNode node, string group)
    {
        List<ConditionReport> conditions = [.. ReportOf(node.Name)?.Conditions ?? []];
        if (conditions.RemoveAll(one => one.Group == group && one.IsYield()) > 0)
            node.Take(KnownConditions.Of(ClusterView.Of(_status), node.Name, conditions, _topology, _topology));
        node.Take(new CleanupRequested(group));
    }

    private void Move(string group, string? target) => _cluster.Reports().Where(r => r.Membership.Coordinator == r.Node)
        .Select(r => _cluster[r.Node]!).ToList().ForEach(n => n.Take(new MoveRequested(group, target)));

    private ILookup<string, string> Runners() => _topology.Groups
        .SelectMany(g => _cluster.Nodes.Where(n => n.Answers(g.Name)).Select(n => (Group: g.Name, Node: n.Name)))
        .ToLookup(r => r.Group, r => r.Node, StringComparer.Ordinal);

    private void TellConditions(ClusterTopology topology, IReadOnlyList<ConditionReport>? played = null)
    {
        foreach (var node in _cluster.Nodes)
        {
            node.Take(KnownConditions.Of(ClusterView.Of(_status), node.Name, ReportOf(node.Name)?.Conditions ?? [], _topology, topology,
                _tried.Where(one => one.Node == node.Name).Select(one => one.Result), played));
        }
    }

    /// <summary>The lone node of a pair waits for its links without a time limit, so it takes nothing over.</summary>
    private static bool HasNoLink(NodeReport? report) =>
        report?.Placement.Any(plan => plan is { WaitingFor: WaitReasons.Link, WaitRemainingMs: null }) == true;

    private void TellPings(ClusterTopology topology, IReadOnlyList<PingLoss> lost)
    {
        foreach (var node in _cluster.Nodes)
        {
            var lostHere = lost.Where(loss => loss.Node == node.Name).Select(loss => loss.Group);
            node.Take(KnownPings.Of(ReportOf(node.Name)?.Pings ?? [], _topology, topology, lostHere));
        }
    }

    private PredictedGroup Group(string name, IReadOnlyList<NodeReport> reports) => new(
        name,
        _owners.GetValueOrDefault(name),
        _cluster.OwnerOf(name),
        _cluster.GapMs(name),
        reports.Where(r => r.Membership.Coordinator == r.Node).SelectMany(r => r.Placement).FirstOrDefault(p => p.Group == name)?.Candidates ?? []);

    private List<PredictedService> Services(ClusterTopology after, IReadOnlyList<string> lost)
    {
        var services = new List<PredictedService>();
        var hit = lost.Where(l => l.Contains('/', StringComparison.Ordinal)).Select(l => l.Split('/', 2)[0])
            .ToHashSet(StringComparer.Ordinal);
        var (view, gone) = (ClusterView.Of(_status), lost.ToHashSet(StringComparer.Ordinal));
        foreach (var service in after.VirtualServices.Where(s => hit.Contains(s.Name)))
        {
            var health = view.HealthOf(service.Name);
            var table = IpvsCompiler.Compile(service,
                (s, r) => health.IsUp(s, r) && !gone.Contains($"{s.Name}/{IpvsCompiler.ServerName(s, r)}"));
            var fallback = service.Fallback is { } stand ? IpvsCompiler.FallbackKey(service, stand) : (IpvsDestinationKey?)null;
            var taking = table.Destinations.Where(d => d.Weight > 0).ToList();
            services.Add(new(service.Name, [.. taking.Where(d => d.Key != fallback).Select(d => IpvsCompiler.Endpoint(d.Key))], taking.Any(d => d.Key == fallback) ? IpvsCompiler.Endpoint(fallback!.Value) : null));
        }

        return services;
    }

    /// <summary>The topology under which groups start where they really run, and those that run nowhere do not start.</summary>
    private ClusterTopology Pinned() => _topology with
    {
        Nodes = [.. _topology.Nodes.Select(n => n with { Maintenance = false, Standby = false })],
        Groups = [.. _topology.Groups.Select(g => g with
        {
            Resources = Running(g, Deferring(g) ?? _owners[g.Name]),
            Unmanaged = null,
            Preferences = [.. _topology.Nodes
                .Where(n => n.Name == _owners[g.Name] || (g.OnEveryMember && ReportOf(n.Name)?.Runs(g.Name) == true))
                .Select(n => new NodePreference(n.Name, 1))],
            PreferredOnly = true,
            Constraints = [],
            Disabled = _owners[g.Name] is null,
        })],
    };

    /// <summary>A node on which the edit of this clone waits.</summary>
    private string? Deferring(Group group) => !group.OnEveryMember ? null : _topology.Nodes
        .FirstOrDefault(n => ReportOf(n.Name)?.Groups.Any(g => g.Group == group.Name && g.DeferredEdit is not null) == true)?.Name;

    /// <summary>The nodes that are not in maintenance take such an edit now, while no constraint can move a group for it.</summary>
    private void UpdateClones()
    {
        if (_topology.Groups.All(group => Deferring(group) is null))
            return;
        _cluster.Follow(_topology with
        {
            Nodes = [.. _topology.Nodes.Select(n => n with { Standby = false })],
            Groups = [.. Pinned().Groups.Zip(_topology.Groups, (pinned, declared) =>
                declared is { OnEveryMember: true, Unmanaged: not true } ? pinned with { Resources = declared.Resources } : pinned)],
        });
        _cluster.Settle();
    }

    private IReadOnlyList<Resource> Running(Group group, string? owner) => owner is not null && ReportOf(owner) is { } report
        ? RunningResources.Of(group, report.Groups.First(g => g.Group == group.Name))
        : group.Resources;

    /// <summary>A group that runs elsewhere than the rules would have it is moved there, and each pin is set again.</summary>
    private void PutBack()
    {
        var elsewhere = _owners.Where(o => o.Value is not null && !_cluster[o.Value]!.Answers(o.Key)).ToList();
        var pinned = ClusterView.Of(_status).Groups.Where(group => group.PinnedTo is not null).ToList();
        elsewhere.ForEach(o => Move(o.Key, o.Value));
        if (elsewhere.Count > 0)
            _cluster.Settle();
        pinned.ForEach(group => Move(group.Name, group.PinnedTo));
        if (pinned.Count > 0)
            _cluster.Settle();
        foreach (var (group, owner) in elsewhere.Where(e => _cluster.OwnerOf(e.Key) != e.Value))
            _notes.Add(_cluster.OwnerOf(group) is { } other
                ? (Sentence)$"{group} runs on {owner}, but the placement rules put it on {other}. The prediction starts from that placement."
                : $"{group} runs on {owner}, but the placement rules put it on no node. The prediction starts from that placement.");
    }

    private NodeReport? ReportOf(string node) => ClusterView.Of(_status).ReportOf(node);

    /// <summary>A group that is starting its last resources serves already with its first.</summary>
    private string? RunnerOf(string group) =>
        _topology.Nodes.FirstOrDefault(n => ReportOf(n.Name)?.Runs(group) == true && !IsHeldOn(n.Name, group))?.Name
        ?? (ClusterView.Of(_status).Group(group)?.Foremost is (var node, { State: GroupState.Starting, HoldRemainingMs: null })
            && _topology.Nodes.Any(n => n.Name == node) ? node : null);

    private bool IsHeldOn(string node, string group) => ReportOf(node)!.Groups.Any(report => report.Group == group && report.IsHeld());

    /// <summary>It reports, or others hear it. Where nobody reports, every node is taken to be on.</summary>
    private bool IsOn(Node node)
    {
        if (ReportOf(node.Name) is not null)
            return true;
        if (_topology.Nodes.All(n => ReportOf(n.Name) is null))
        {
            Sentence blind = $"No agent is reporting, so every node is assumed to run as configured.";
            if (!_notes.Contains(blind))
                _notes.Add(blind);
            return true;
        }

        var isHeard = _topology.Nodes.Any(n => ReportOf(n.Name)?.Peers.Any(p => p.Node == node.Name && p.Up) == true);
        _notes.Add(isHeard ? (Sentence)$"{node.Name} is not reporting to the portal, but other nodes receive its heartbeats. It is assumed to run as configured." : $"{node.Name} is assumed to be off, because no node receives its heartbeats.");
        return isHeard;
    }

    /// <summary>Links between nodes that both report, and of which one does not hear the other.</summary>
    private List<LinkCut> CutsNow()
    {
        var cuts = new List<LinkCut>();
        foreach (var node in _topology.Nodes)
        {
            foreach (var peer in ReportOf(node.Name)?.Peers.Where(p => !p.Up && ReportOf(p.Node) is not null) ?? [])
                cuts.Add(new(peer.Node, node.Name));
        }

        return cuts;
    }
}
