using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>Hands the calls for a promotable clone, or for its primary role if one is given, to the core's state machine.</summary>
/// <param name="machine">Null: the role's clone is neither configured nor recorded as started here.</param>
internal sealed class PromotableKind(RoutineThread thread, Lazy<CopyMachine>? machine, PrimaryResource? role) : IResourceKind
{
    private static Sentence Unfinished => $"was killed before it finished";

    private Sentence NoClone => $"There is no promotable ocf resource named {role?.Of}.";

    public ActionResult Start(TimeSpan longest) => machine is null ? ActionResult.Failed(NoClone) with { DidNothing = true }
        : thread.Wait(() => machine.Value.Start(role, longest), ActionResult.Failed(Unfinished));

    public ActionResult Stop(TimeSpan longest, CancellationToken cancellation) => machine is null ? ActionResult.Done
        : thread.Wait(() => machine.Value.Stop(role, longest, cancellation), ActionResult.Failed(Unfinished));

    public ResourceWord Ask(TimeSpan longest, TimeSpan interval, CancellationToken cancellation) => machine is null
        ? ResourceWord.Stopped(NoClone)
        : thread.Wait(() => machine.Value.Ask(role, longest, interval, cancellation), ResourceWord.Unknown(Unfinished));
}
