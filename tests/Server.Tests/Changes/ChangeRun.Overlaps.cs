using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>A run's last step: requests that meet a cluster which is still busy with another one.</summary>
internal sealed partial class ChangeRun
{
    /// <summary>What the admitted requests of this step were allowed to do.</summary>
    private readonly List<Outlook> _consented = [];

    private readonly List<Action> _unfinished = [];

    private void Overlap()
    {
        Watch();
        _fenced.Clear();
        if (_random.OneIn(2))
            TwoOperators();
        else
            InterruptRollout();
        Settle();
        _unfinished.ForEach(finish => finish());
        Settle();
        RequireConsent();
    }

    /// <summary>Both see their plans at the same time. The second comes while the first, who has pressed Ctrl-C, is under way.</summary>
    private void TwoOperators()
    {
        var (first, second, seen) = (DrawRequest(), DrawRequest(), _portal.Status());
        var (one, other, revisions) = (ConsentTo(first), ConsentTo(second), _portal.Revisions.Count);
        Admit(first, one, seen);
        var pauseMs = _random.Pick([0, 10, 300, 1_500]);
        _cluster.Run(TimeSpan.FromMilliseconds(pauseMs));
        if (second.Action is not null || _portal.Revisions.Count == revisions) // an edit of an earlier revision gets 412
            Admit(second, other, pauseMs < 1_000 && _random.OneIn(2) ? seen : _portal.Status());
    }

    private void InterruptRollout()
    {
        var edit = _edits.Valid(_portal.Topology);
        if (!IsAccepted(edit.Draft))
            return;
        Note($"{edit.What}, staged", _portal.Plan(edit.Draft, action: null));
        _portal.Stage(edit.Draft);
        var until = _cluster.Elapsed + TimeSpan.FromMilliseconds(_random.Below(30_000));
        _portal.Continue(pauses: () => _cluster.Elapsed >= until);
        Action next = !_portal.IsOnTrial ? Resume : _random.Pick<Action>([Cancel, Restore, Restart, ActBeside]);
        next();
    }

    private void Cancel()
    {
        if (_random.OneIn(2))
            JudgeSoFar();
        Note("cancel", _portal.PlanCancellation());
        _portal.Apply(_portal.Previous);
    }

    private void Restore()
    {
        _portal.ForgetRollout();
        JudgeSoFar();
        var edit = _random.OneIn(2) ? _edits.Valid(_portal.Topology) : new("describe", _portal.Topology with { Description = "shop" });
        if (!IsAccepted(edit.Draft))
            return;
        Note($"after a restore: {edit.What}", _portal.Plan(edit.Draft, action: null));
        _portal.Apply(edit.Draft);
    }

    private void Restart()
    {
        _story.Add("the portal restarts");
        _cluster.Run(TimeSpan.FromSeconds(_random.Pick([1, 20])));
        Resume();
    }

    private void ActBeside()
    {
        var request = new Request("", _portal.Topology, DrawAction());
        if (Forecast.IsForAgents(request.Action)) // a drain would be refused
            Admit(request, ConsentTo(request), _portal.Status());
        Resume();
    }

    private void Resume()
    {
        if (_portal.IsOnTrial && _portal.Continue(pauses: () => false) is { } harm)
            _story.Add($"  rolled back: {harm}");
    }

    private Request DrawRequest()
    {
        var (topology, edit) = (_portal.Topology, _edits.Valid(_portal.Topology));
        var directors = topology.Nodes.Where(node => node.Roles.Contains(NodeRole.Director)).ToList();
        return _random.Below(3) switch
        {
            0 when directors.Count > 0 => new("", topology, new(OperationKind.Standby, _random.Pick(directors).Name)),
            1 => new(edit.What, edit.Draft, Action: null),
            _ => new("", topology, DrawAction()),
        };
    }

    /// <summary>A script gives no allowance. A person accepts the plan as it is now.</summary>
    private Consent ConsentTo(Request request) => _random.OneIn(2) ? new()
        : new(Accept: Consent.To(PlanOf(request, _portal.Status()) ?? Outlook.Harmless));

    private Outlook? PlanOf(Request request, ClusterStatus seen) =>
        request.Action is not { } action ? IsAccepted(request.Draft) ? _portal.Plan(request.Draft, action: null, seen) : null
        : _portal.Prepare(action) is not { } prepared ? null
        : _portal.Plan(prepared.Change?.Invoke(_portal.Topology) ?? _portal.Topology, action, seen);

    private void Admit(Request request, Consent consent, ClusterStatus seen)
    {
        if (PlanOf(request, Forecast.IsForAgents(request.Action) ? _portal.AwaitDelivery(seen) : seen) is not { } outlook)
            return;
        var prepared = request.Action is null ? null : _portal.Prepare(request.Action);
        var what = prepared is null ? request.What : $"{request.Action!.Kind} {prepared.Subject}";
        if (consent.Refusal(outlook) is { } refusal)
        {
            _story.Add($"{what}: {refusal.Message}");
            return;
        }

        // A script has consented to no stop, even if the plan shows one.
        var consented = outlook.Impacts.Where(impact => consent.Accept is not null || impact.Effect != ImpactEffect.Stop);
        Note(what, outlook with { Impacts = [.. consented] });
        if (prepared is null)
            _portal.Apply(request.Draft);
        else
            _unfinished.Add(_portal.Start(request.Action!, prepared));
    }

    private void Note(string what, Outlook outlook)
    {
        _consented.Add(outlook);
        _story.Add($"{_cluster.Elapsed.TotalSeconds:0.00} s: {what}: {string.Join(' ', outlook.Impacts.Select(impact => impact.Message))}");
        _cluster.Trace.Write("operator", $"{_story[^1]}");
    }

    /// <summary>While the rollout stands still. The next request is then judged by its own plan alone.</summary>
    private void JudgeSoFar()
    {
        Settle();
        RequireConsent(hasEnded: false);
        _consented.Clear();
        Watch();
    }

    /// <summary>Clients use whatever is served, whichever revision declared it.</summary>
    private void Watch() => _clients =
    [
        .. _portal.Revisions.Reverse().SelectMany(ClientsOf)
            .DistinctBy(client => client.Key, StringComparer.Ordinal).Where(client => client.Node is not null),
    ];

    private void RequireConsent(bool hasEnded = true)
    {
        var impacts = _consented.SelectMany(outlook => outlook.Impacts).ToList();
        var warned = _portal.Revisions.SelectMany(revision => ClientsOf(revision with
        {
            Groups = [.. revision.Groups.Where(group => _consented.SelectMany(outlook => outlook.Caveats)
                .Any(caveat => caveat.StartsWith($"{group.Name} may restart", StringComparison.Ordinal)))],
        }));
        Require(new Guarantees(impacts, _clients) { MayRestart = [.. warned], Fenced = _fenced, Exemptions = _exemptions }
            .NothingUnannounced());
        Require(_clients.Where(client => hasEnded && client.Node is null
                && !impacts.Exists(impact => client.IsSubjectOf(impact) && impact.Effect == ImpactEffect.Stop))
            .Select(client => $"stopped without consent: {client}"));
    }

    /// <param name="Action">Null: it is an edit.</param>
    private sealed record Request(string What, ClusterTopology Draft, OperationRequest? Action);
}
