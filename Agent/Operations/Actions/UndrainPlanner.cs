using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Plans undrain. It ends when the server gets connections, so that a script can drain the next one at once.</summary>
internal sealed class UndrainPlanner(string service, string server)
{
    private readonly string _name = $"{service}/{server}";

    public ActionPlan Plan() => new(_name)
    {
        Why = $"{service}/{server} accepts new connections again",
        Change = topology => ServiceEdits.Undrain(topology, _name),
        Withdrawal = now => Find(now) is { Server.Drain: true } ? (Sentence)$"{_name} was drained again." : null,
        WaitsFor = WaitsFor,
        Findings = now => Find(now) is { } one ? DrainProgress.Reached(ClusterView.Of(now), server, [one]) : [],
        Unmet = now => Find(now) is { } one ? DrainProgress.Unused(ClusterView.Of(now), [one]) : null,
    };

    private Sentence? WaitsFor(ClusterStatus now) =>
        Find(now) is { } one ? ActionPlanner.Unapplied(now) ?? DrainProgress.UntilUsed(ClusterView.Of(now), one) : null;

    /// <summary>Null: the server has been removed meanwhile.</summary>
    private ServiceServer? Find(ClusterStatus now) => ServiceServer.All(now.Topology).FirstOrDefault(one => one.Name == _name);
}
