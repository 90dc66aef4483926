using System.Net;
using System.Text.Json;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>
/// Tries a VIP's client check on the node that it would move to, at that node's own address. A failure counts only if the owner passes
/// the same test, because a service may listen on the VIP alone, or admit only clients.
/// </summary>
internal sealed class TargetReview(INodeChannel channel, ClusterView view)
{
    /// <summary>All attempts together end before a plan that can only warn is given up.</summary>
    private const int FirstTimeoutMs = 700, LastTimeoutMs = 1_500;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>What the status already knows against the nodes that would get VIPs.</summary>
    public static IEnumerable<ValidationProblem> Warnings(ClusterView view, Outlook outlook) => (
        from move in outlook.Impacts.Where(IsMove)
        from problem in view.Problems
        where problem.Code == ProblemCode.RoutesDiffer ? problem.Subject == move.To
            : problem.Code == ProblemCode.DeliveryFailed && problem.Subject == move.Group
                && problem.Nodes.Contains(move.To, StringComparer.Ordinal)
        select problem).Distinct()
        .Select(problem => ValidationProblem.Of("", problem.Code, Sentence.Reported(problem.Message), "warning"));

    /// <summary>The same, with a stop for each move to a node that fails.</summary>
    public async Task<Outlook> CorrectAsync(Outlook outlook, CancellationToken cancellationToken)
    {
        if (!outlook.Impacts.Any(IsMove))
            return outlook;
        var topology = DefaultClientChecks.Add(EnabledResources.Of(view.Status.Topology));
        var trials =
            from check in topology.Groups.Where(ServesWithoutVip).SelectMany(one => ClientCheck.Of(topology, one))
                .Select(one => DefaultClientChecks.HealthPathBeside(one) ?? one)
            where check.Check.Type is CheckType.Connect or CheckType.Negotiate
            from move in outlook.Impacts.Where(IsMove)
            where move.Subject == check.Address
            from addresses in AddressesOf(move).Take(1)
            let test = check.Check with { Address = null, Port = check.Port }
            // Many groups in front of one proxy cost it one request.
            group (Move: move, Test: test) by (addresses, JsonSerializer.Serialize(test, ContractJson.Default.HealthCheck));
        var results = await Task.WhenAll(trials.Take(DraftServer.Most).Select(async alike =>
            (Moves: alike, Fault: await FaultAsync(alike.First().Move, alike.First().Test, alike.Key.addresses, cancellationToken))));
        var faults = results.SelectMany(result => result.Moves, (result, one) => (one.Move, result.Fault))
            .Where(one => one.Fault is not null).ToLookup(one => one.Move, one => one.Fault!);
        var impacts = outlook.Impacts.Select(one => faults.Contains(one) ? Stop(one, faults[one].First()) : Routed(one));
        return outlook with { Impacts = [.. impacts] };
    }

    private static bool IsMove(Impact impact) =>
        impact is { Kind: ImpactKind.Vip, Effect: ImpactEffect.Move, From: not null, To: not null };

    private static Impact Stop(Impact move, DraftFinding fault) => new(move.Kind, move.Subject, ImpactEffect.Stop,
        Sentence.Text($"Service at VIP {move.Subject} stops: it moves to {move.To}, which fails a test that {move.From} passes. "
            + $"{Sentence.Reported(fault.Detail)}."))
    { Group = move.Group, From = move.From };

    /// <summary>A hook or a resource may add the route when the group arrives.</summary>
    private Impact Routed(Impact move) => IsMove(move) && view.Group(move.Group ?? "") is { } group && IsBare(group.Enabled)
        && RouteComparison.UnreachedClients(view, group, move.Subject, move.To!) is { } network
        ? new(move.Kind, move.Subject, ImpactEffect.Stop,
            Sentence.Text($"Service at VIP {move.Subject} stops: it moves to {move.To}, which has no route to its clients in {network}."))
        { Group = move.Group, From = move.From }
        : move;

    /// <summary>Nothing starts, or becomes the leader, when the group arrives. A move that may end an outage is not held up.</summary>
    private bool ServesWithoutVip(Group group) => IsBare(group) && view.Served.OfGroup(group.Name)?.State != ServedState.NotServed
        && view.Groups.All(other => IsBare(other.Enabled) || !(Names(group, other.Name) || Names(other.Declared, group.Name)));

    private static bool Names(Group group, string other) => group.Constraints.Any(tie => tie.Group == other);

    private static bool IsBare(Group group) => group.Resources.All(resource => resource is IpResource) && group.Notify is null or []
        && group.Conditions?.Any(condition => condition.Leader == true) != true;

    /// <summary>Of each heartbeat path. Those nearest to the VIP come first, because they are most likely behind the same rules.</summary>
    private IEnumerable<(string Owner, string Target)> AddressesOf(Impact move) =>
        from own in view.Status.Topology.Nodes.Where(node => node.Name == move.From).SelectMany(node => node.Addresses)
        from its in view.Status.Topology.Nodes.Where(node => node.Name == move.To).SelectMany(node => node.Addresses)
        where own.Path == its.Path && IPAddress.IsValid(own.Address) && IPAddress.IsValid(its.Address)
        orderby its.Address.AsSpan().CommonPrefixLength(move.Subject) descending
        select (own.Address, its.Address);

    private async Task<DraftFinding?> FaultAsync(
        Impact move, HealthCheck check, (string Owner, string Target) at, CancellationToken cancellationToken)
    {
        // An agent before 0.4.0 ignores the check, which would read as a pass.
        var able = view.Reports.Where(report => report.Observations is not null).Select(report => report.Node).Where(channel.Reaches)
            .OrderBy(node => node == move.From || node == move.To).ToList();
        return await TryAsync(move.To, at.Target, FirstTimeoutMs) is [_] && await TryAsync(move.From, at.Owner, FirstTimeoutMs) is []
            && await TryAsync(move.To, at.Target, LastTimeoutMs) is [var fault] ? fault : null;

        async Task<IReadOnlyList<DraftFinding>?> TryAsync(string? node, string address, int timeoutMs)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var server = new DraftServer("", new() { Name = move.Group ?? "", Address = move.Subject, Port = check.Port!.Value },
                new() { Address = address, Port = check.Port.Value, Check = check with { TimeoutMs = timeoutMs } });
            var command = new AgentCommand(Guid.Empty, DraftCheck.Verb) { Draft = new([], [], []) { Servers = [server] } };
            return able.Find(other => other != node) is { } observer
                ? (await channel.AskAsync(observer, command, Patience, cancellationToken))?.Draft?.Findings
                : null;
        }
    }
}
