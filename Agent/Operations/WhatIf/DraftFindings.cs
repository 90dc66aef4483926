using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>One node's part in the check of a draft.</summary>
/// <param name="Trouble">Why its findings are missing or incomplete; null: they are not.</param>
internal sealed record NodeReply(string Node, DraftCheck Asked, IReadOnlyList<DraftFinding> Findings, NodeTrouble? Trouble)
{
    public bool Pinged { get; init; }

    public IReadOnlyList<ConditionReport> Conditions { get; init; } = [];
}

internal enum NodeTrouble
{
    Away,
    TimedOut,
    Refused,
    Incomplete,
}

/// <summary>Turns the nodes' answers about a draft into warnings, notes and the resources that cannot start. Pure.</summary>
internal sealed class DraftFindings(ClusterTopology draft, IReadOnlyList<NodeReply> replies)
{
    private IEnumerable<(string Node, DraftFinding Finding)> All =>
        replies.SelectMany(r => r.Findings.Select(finding => (r.Node, finding)));

    /// <value>The draft may itself start or route to what a check asks for, so a failure now predicts nothing.</value>
    private bool AltersServices { get; } = replies.SelectMany(reply => reply.Asked.Groups)
        .Any(one => one.Changes.Any(change => !one.Group.Resources[change.Index].EndsWithLease));

    /// <summary>One for all nodes that found the same. Missing OCF agents are left to <see cref="WithoutAgent"/>.</summary>
    public IEnumerable<ValidationProblem> Warnings() => All.Where(one => one.Finding.Code != DraftFinding.AgentMissing)
        .GroupBy(one => (one.Finding.Pointer, one.Finding.Code, one.Finding.Detail))
        .OrderByDescending(same => same.First().Finding.Effect)
        .Select(same => Warning(same.First().Finding, string.Join(", ", same.Select(one => one.Node))));

    public DraftReview Review() => new()
    {
        Problems = [.. Warnings()],
        Notes = [.. Notes()],
        Lacking = [.. Lacking()],
        Unstartable = [.. Unstartable()],
        Isolated = [.. Isolated()],
        SilentPings = [.. SilentPings()],
        AllHavePinged = AllHavePinged(),
        Tried = [.. replies.SelectMany(Results, (reply, result) => (reply.Node, result))],
        FailingServers =
        [
            .. from reply in replies
               from asked in reply.Asked.Servers ?? []
               where LacksProgram(reply, CheckPointer(asked)) || (!AltersServices && reply.Findings.Any(f =>
                   f is { Code: DraftFinding.CheckFails, Effect: not DraftEffect.MayFail } && f.Pointer == asked.Pointer))
               select (reply.Node, asked.Service.Name, IpvsCompiler.ServerName(asked.Service, asked.Server)),
        ],
    };

    public ILookup<string, string> WithoutAgent() => All.Where(one => one.Finding.Code == DraftFinding.AgentMissing)
        .ToLookup(one => one.Finding.Pointer, one => one.Node, StringComparer.Ordinal);

    public IEnumerable<string> Notes() => replies.Where(reply => reply.Trouble is not null)
        .GroupBy(reply => reply.Trouble, reply => reply.Node).Select(same => (same.Key, Nodes: string.Join(", ", same)))
        .Select(same => same.Key switch
        {
            NodeTrouble.Away => Sentence.Text($"The change was not checked on {same.Nodes}: no agent is connected."),
            NodeTrouble.TimedOut => Sentence.Text($"The change was not checked on {same.Nodes}: no answer in time."),
            NodeTrouble.Refused => Sentence.Text($"The change was not checked on {same.Nodes}: the agent could not run the check."),
            _ => Sentence.Text($"The change was checked only in part on {same.Nodes}: the check reached its limit of time or size."),
        });

    /// <summary>A condition that cannot pass rules the node out for its whole group, so it counts against the first resource.</summary>
    public IEnumerable<(string Node, string Resource)> Lacking()
    {
        var unmet = All.Where(one => one.Finding.Effect == DraftEffect.MayFail).CountBy(one => one.Finding.Pointer, StringComparer.Ordinal)
            .ToDictionary(StringComparer.Ordinal);
        foreach (var (node, finding) in All.Where(one => one.Finding.Effect != DraftEffect.None))
        {
            if (finding.Pointer.Split('/') is not ["", "groups", var i, var list, var j, .. var rest]
                || At(draft.Groups, i) is not { } group)
                continue;
            if (list == "conditions" && At(group.Conditions ?? [], j) is { Weight: 0, Reverse: false }
                && group.Resources is [var first, ..])
                yield return (node, first.Name);
            else if (list == "resources" && rest is not ["syncDaemon" or "attach", ..] && At(group.Resources, j) is { } resource
                && (finding.Effect == DraftEffect.Fails || NothingProvides(group.Name, resource.Name, unmet[finding.Pointer])))
                yield return (node, resource.Name);
        }
    }

    /// <summary>The nodes that lack something for each of their heartbeat paths.</summary>
    public IEnumerable<string> Isolated() =>
        from reply in replies
        let node = draft.Nodes.First(declared => declared.Name == reply.Node)
        let broken = reply.Findings.Where(f => f.Effect == DraftEffect.Fails).Select(f => PathAt(f.Pointer, node))
            .OfType<string>().ToList()
        where broken.Count > 0
            && draft.Paths.All(path => broken.Contains(path.Name, StringComparer.Ordinal) || !LocalInterfaces.Uses(node, path))
        select reply.Node;

    public IEnumerable<PingLoss> SilentPings() =>
        from one in All
        where one.Finding.Code == DraftFinding.PingSilent
        from declared in draft.PingGroups.Where((_, i) => one.Finding.Pointer == $"/pingGroups/{i}/addresses")
        select new PingLoss(one.Node, declared.Name);

    public bool AllHavePinged() => replies.Count(reply => reply.Pinged) == draft.Nodes.Count;

    /// <summary>A plan runs no program. But a check whose program cannot be run fails, whatever else the draft starts.</summary>
    private static bool LacksProgram(NodeReply reply, string check) => reply.Findings
        .Where(finding => finding.Code == DraftFinding.ProgramMissing)
        .Any(finding => finding.Pointer == check + "/command" || finding.Pointer == check + "/check/command");

    /// <summary>The pointer of the server or the service whose check applies.</summary>
    private static string CheckPointer(DraftServer asked) =>
        asked.Server.Check is null ? asked.Pointer.Split("/realServers/")[0] : asked.Pointer;

    private static ConditionReport Failed(DraftCondition asked) => new()
    {
        Group = asked.Group,
        Name = asked.Condition.Name,
        Kind = "",
        State = asked.Condition.Reverse ? ConditionState.Passing : ConditionState.Failing,
        RulesOut = asked.Condition is { Weight: 0, Reverse: false },
        Weight = Math.Min(asked.Condition.Weight, 0) * (asked.Condition.Reverse ? -1 : 1),
    };

    private IEnumerable<ConditionReport> Results(NodeReply reply) => reply.Conditions
        .Where(result => result.State == ConditionState.Passing || !AltersServices)
        .Concat((reply.Asked.Conditions ?? []).Where(asked => LacksProgram(reply, asked.Pointer)).Select(Failed))
        .DistinctBy(result => (result.Group, result.Name));

    private IEnumerable<string> Unstartable() => Starts().GroupBy(start => start.Resource, StringComparer.Ordinal)
        .Where(starts => starts.All(start => start.Fails)).Select(starts => starts.Key);

    /// <summary>One for each altered resource and each node that has checked it.</summary>
    private IEnumerable<(string Resource, bool Fails)> Starts() =>
        from reply in replies
        where reply.Trouble != NodeTrouble.Away
        let failing = reply.Findings.Where(finding => finding.Effect == DraftEffect.Fails).Select(ResourcePointer)
            .ToHashSet(StringComparer.Ordinal)
        from asked in reply.Asked.Groups
        from change in asked.Changes
        let fails = failing.Contains(JsonPointer.Append(asked.Pointer + "/resources", change.Index))
        select (asked.Group.Resources[change.Index].Name, fails);

    /// <summary>Empty unless the finding keeps a resource from starting.</summary>
    private static string ResourcePointer(DraftFinding finding) =>
        finding.Pointer.Split('/') is ["", "groups", var i, "resources", var j, .. not ["syncDaemon" or "attach", ..]]
            ? $"/groups/{i}/resources/{j}"
            : "";

    private string? PathAt(string pointer, Node node) => pointer.Split('/') switch
    {
        ["", "paths", var i, ..] => At(draft.Paths, i)?.Name,
        ["", "nodes", _, "addresses", var j, ..] => At(node.Addresses, j)?.Path,
        _ => null,
    };

    private static T? At<T>(IReadOnlyList<T> list, string index)
        where T : class =>
        int.TryParse(index, NumberStyles.None, CultureInfo.InvariantCulture, out var i) ? list.ElementAtOrDefault(i) : null;

    private static ValidationProblem Warning(DraftFinding finding, string nodes)
    {
        Sentence advice = finding switch
        {
            { Effect: DraftEffect.MayFail, Code: not DraftFinding.CheckFails } =>
                (Sentence)$"The start fails unless an earlier resource or another group provides it.",
            { Code: DraftFinding.AddressOwn or DraftFinding.AddressInUse } =>
                (Sentence)$"The agents do not take an address that is in use. Choose another one, or release it there first.",
            { Code: DraftFinding.RouteShadowed } => (Sentence)$"Clients behind that route would get no replies. Check the prefix length.",
            { Code: DraftFinding.RoutingDown } => $"Routers would not learn the VIP from there. Set up the routing daemon first.",
            { Code: DraftFinding.RoutedOnLink } => $"Hosts in that network would not follow a failover. Choose an address outside it.",
            { Code: DraftFinding.PingSilent } => $"Correct the address, or let it answer ICMP echo requests.",
            { Code: DraftFinding.CheckFails } when finding.Pointer.StartsWith("/groups/", StringComparison.Ordinal) =>
                $"Correct the condition, or start what it checks.",
            { Code: DraftFinding.CheckFails } => $"It gets no connections until it passes. Correct the server or the check.",
            { Code: DraftFinding.InUse } => $"Choose another one, or release it there first.",
            _ => (Sentence)$"Correct the name, or prepare the nodes first.",
        };
        return ValidationProblem.Of(finding.Pointer, finding.Code, $"On {nodes}, {finding.Detail}. {advice}", "warning");
    }

    /// <summary>Every node that answered lacks it, the owner too, and no service before the resource is new.</summary>
    private bool NothingProvides(string group, string resource, int nodesWithout)
    {
        var asked = replies.Where(reply => reply.Trouble is null or NodeTrouble.Incomplete).SelectMany(reply => reply.Asked.Groups)
            .Where(one => one.Group.Name == group).Select(one => one.Changes.Select(change => one.Group.Resources[change.Index]).ToList())
            .Where(changed => changed.Exists(r => r.Name == resource)).ToList();
        return nodesWithout >= asked.Count
            && asked.TrueForAll(changed => changed.TakeWhile(r => r.Name != resource).All(r => r.Has(ResourceTraits.NetworkOnly)));
    }
}
