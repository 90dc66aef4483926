using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Inspection.CutOver;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The VIPs that a node may hold by its stored revision, for commands that have no daemon to ask.</summary>
internal sealed record StoredVips(IReadOnlyList<IpResource> Vips, TimeSpan Deadtime)
{
    public static readonly StoredVips None = new([], TimeSpan.Zero);

    /// <summary>A file that cannot be read counts as none. The daemon reports it, or falls back to its spare.</summary>
    public static StoredVips Of(StateDirectory state)
    {
        try
        {
            return Read(state);
        }
        catch (AgentException)
        {
            return None;
        }
    }

    /// <summary>An observer leaves the filter to an agent that is in charge of its VIPs.</summary>
    public static FilterClaim ClaimFilter(StateDirectory state)
    {
        var claim = new FilterClaim(state.Path);
        claim.Begin(needsFilter: Of(state).Vips.Count > 0 && !IsObserver(state));
        return claim;
    }

    public static bool IsObserver(StateDirectory state) => new CutOverFile(state).Load().Record is { Observing: true };

    private static StoredVips Read(StateDirectory state)
    {
        if (state.ReadIdentity() is not { } identity || state.ReadRevision() is not { } revision)
            return None;
        if (RevisionAcceptance.Judge(revision, held: null, identity).Topology is not { } topology)
            return None;
        return new StoredVips(VipFilterControl.VipsOf(topology, identity.Node), TimeSpan.FromMilliseconds(topology.Timing.DeadtimeMs));
    }
}
