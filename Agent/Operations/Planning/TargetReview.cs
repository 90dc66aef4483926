using System.Text.Json;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>Tries a VIP's <see cref="TargetCheck"/> on the node that it would move to, if the service runs there already.</summary>
internal sealed class TargetReview(INodeChannel channel, ClusterView view)
{
    /// <summary>All attempts together end before a plan that can only warn is given up.</summary>
    private const int FirstTimeoutMs = 700, LastTimeoutMs = 1_500;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>What the status already knows against the nodes that would get VIPs.</summary>
    public static IEnumerable<ValidationProblem> Warnings(ClusterView view, Outlook outlook) => (
        from move in outlook.Impacts.Where(IsMove)
        from problem in view.Problems
        where Concerns(problem, move)
        select problem).Distinct()
        .Select(problem => ValidationProblem.Of("", problem.Code, Sentence.Reported(problem.Message), "warning"));

    /// <summary>The same, with a stop for each move to a node that fails.</summary>
    public async Task<Outlook> CorrectAsync(Outlook outlook, CancellationToken cancellationToken)
    {
        if (!outlook.Impacts.Any(IsMove))
            return outlook;
        var topology = view.Status.Topology;
        var trials =
            from check in TargetCheck.Of(topology)
            where check.Scope == TargetScope.Service && !MayEndOutage(check.Group)
            from move in outlook.Impacts.Where(IsMove)
            where move.Subject == check.Client.Address
            from addresses in check.Addresses(topology, move.From!, move.To!).Take(1)
            let test = check.Client.Check
            // Many groups in front of one proxy cost it one request.
            group (Move: move, Test: test) by (addresses, JsonSerializer.Serialize(test, ContractJson.Default.HealthCheck));
        var results = await Task.WhenAll(trials.Take(DraftServer.Most).Select(async alike =>
            (Moves: alike, Fault: await FaultAsync(alike.First().Move, alike.First().Test, alike.Key.addresses, cancellationToken))));
        var faults = results.SelectMany(result => result.Moves, (result, one) => (one.Move, result.Fault))
            .Where(one => one.Fault is not null).ToLookup(one => one.Move, one => one.Fault!);
        var impacts = outlook.Impacts.Select(one => faults.Contains(one) ? Stop(one, faults[one].First()) : Routed(one));
        return outlook with { Impacts = [.. impacts] };
    }

    private static bool Concerns(ClusterProblem problem, Impact move) => problem.Code switch
    {
        ProblemCode.RoutesDiffer => problem.Subject == move.To,
        ProblemCode.HostUnready => problem.Subject == move.To && problem.Data.GetValueOrDefault("group") == move.Group,
        ProblemCode.DeliveryFailed => problem.Subject == move.Group && problem.Nodes.Contains(move.To, StringComparer.Ordinal),
        _ => false,
    };

    private static bool IsMove(Impact impact) =>
        impact is { Kind: ImpactKind.Vip, Effect: ImpactEffect.Move, From: not null, To: not null };

    private static Impact Stop(Impact move, DraftFinding fault) => new(move.Kind, move.Subject, ImpactEffect.Stop,
        Sentence.Text($"Service at VIP {move.Subject} stops: it moves to {move.To}, which fails a test that {move.From} passes. "
            + $"{Sentence.Reported(fault.Detail)}."))
    { Group = move.Group, From = move.From };

    /// <summary>A hook or a resource may add the route when the group arrives.</summary>
    private Impact Routed(Impact move) => IsMove(move) && view.Group(move.Group ?? "") is { } group
        && TargetCheck.IsBare(group.Enabled)
        && RouteComparison.UnreachedClients(view, group, move.Subject, move.To!) is { } network
        ? new(move.Kind, move.Subject, ImpactEffect.Stop,
            Sentence.Text($"Service at VIP {move.Subject} stops: it moves to {move.To}, which has no route to its clients in {network}."))
        { Group = move.Group, From = move.From }
        : move;

    /// <summary>Such a move is not held up.</summary>
    private bool MayEndOutage(string group) => view.Served.OfGroup(group)?.State == ServedState.NotServed;

    private async Task<DraftFinding?> FaultAsync(
        Impact move, HealthCheck check, (string Owner, string Target) at, CancellationToken cancellationToken)
    {
        var able = view.Reports.Select(report => report.Node).Where(channel.Reaches)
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
