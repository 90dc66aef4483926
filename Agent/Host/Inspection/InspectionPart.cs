using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Inspection.CutOver;
using ClusterPortal.Agent.Host.Inspection.Readiness;
using ClusterPortal.Agent.Host.Inspection.Support;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Inspection;

/// <summary>Looks at the host without changing it: its preflight, a draft's needs, a predecessor, and the files for support.</summary>
internal sealed class InspectionPart(StatePart state, VipsPart vips, ResourcesPart resources, Director director, CutOverFile cutOver)
    : IReportSource, IDisposable
{
    private volatile PredecessorWatch? _watch;

    public MachineWatch Machine { get; } = new(state.Node, state.Host.Kernel,
        state.Host.Resolves is { } resolves ? new NameWatch(resolves) : null, state.Topology, state.Board.Changed)
    {
        Watchdog = state.Host.Watchdog?.Device,
    };

    public Observer Observer { get; } = new(state.Host, state.Memory, vips.Inheritance, director, resources.Programs, state.Events)
    {
        File = cutOver,
        Accepted = vips.New.Accepted,
        Ownership = vips.Keeper.Ownership,
    };

    public DraftChecker Drafts { get; } =
        new(state.Host.Kernel, vips.Keeper.Ownership, state.Host.Ping, state.Host.Time) { Probes = state.Host.ProbesVips };

    public IReadOnlyList<SupportFile> SupportFiles() => NodeFiles.Collect(state.Host.State.Path, state.Host.State.Secrets);

    /// <summary>Calling it again changes nothing. One call at a time.</summary>
    public void WatchPredecessor() => _watch ??= new(state, Observer);

    public void EndWatch() => _watch?.Dispose();

    public NodeReport AddTo(NodeReport report)
    {
        var inspected = report with
        {
            Preflight = (state.Topology(), state.Board.Latest, state.Loop.Current) is ({ } topology, { Peers: var peers }, { } loop)
                ? [.. Machine.Findings, Preflight.OfPorts(topology, peers, loop.PathWarnings)]
                : [.. Machine.Findings.Where(finding => finding.Check != PreflightCheck.Daemons || !Observer.Observing)],
            CutOver = Observer.Report,
        };
        return _watch?.AddTo(inspected) ?? inspected;
    }

    public void Dispose()
    {
        EndWatch();
        Observer.Dispose();
        Machine.Dispose();
    }
}
