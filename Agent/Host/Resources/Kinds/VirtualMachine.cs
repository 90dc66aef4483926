using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>
/// A libvirt domain. Only a hypervisor that answers can say that it is shut off; a paused machine still holds its disks.
/// </summary>
internal sealed class VirtualMachine(VmResource resource) : IResourceKind
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    public ActionResult Start(TimeSpan longest)
    {
        var domain = new Domain(resource, longest);
        var state = domain.State();
        if (state.Defunct && domain.Do("destroy").Ok)
            state = domain.State();
        if (state.Word.Condition is ResourceCondition.Unknown)
            return ActionResult.Failed(state.Word.Detail) with { DidNothing = state.Word.CannotRun };
        if (state.Word.Condition is ResourceCondition.Running)
        {
            domain.RememberName();
            domain.DropStaleMark(state);
            return ActionResult.Done;
        }

        domain.ForgetName();
        return ActionResult.Of(Boot(new Domain(resource, domain.Left)));
    }

    /// <summary>The guest shuts itself down; after four fifths of the time it is switched off.</summary>
    public ActionResult Stop(TimeSpan longest, CancellationToken cancellation)
    {
        var domain = new Domain(resource, longest * 4 / 5, cancellation);
        var (state, asked) = (domain.State(), false);
        while (state is { Word: { Condition: not ResourceCondition.Stopped, CannotRun: false }, Defunct: false }
            && domain.Left > TimeSpan.Zero && !cancellation.IsCancellationRequested)
        {
            asked = asked || domain.Do("shutdown").Ok;
            cancellation.WaitHandle.WaitOne(Pause);
            state = domain.State();
        }

        // With a time of its own: on a slow host nothing may be left, and a guest that is not switched off blocks its group.
        return ActionResult.Of(state.Word.Condition is ResourceCondition.Stopped ? null
            : Domain.Refusal(new Domain(resource, TimeSpan.FromMilliseconds(resource.MonitorTimeoutMs), cancellation).Do("destroy")));
    }

    public ResourceWord? Ask(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        var domain = new Domain(resource, longest, cancellation);
        var state = domain.State();
        if (interval > TimeSpan.Zero && state.Word.Condition is ResourceCondition.Running)
        {
            domain.RememberName(); // it may have been adopted
            domain.DropStaleMark(state);
        }

        return state.Word;
    }

    private Sentence? Boot(Domain domain)
    {
        // Memory that was saved on this node no longer fits a disk that another node has used since.
        if (!resource.Config.StartsWith('/'))
            return Domain.Refusal(domain.Do("start", "--force-boot"));
        domain.RememberName();
        // Without a UUID in the file, libvirt invents one and then refuses the name of a domain that is defined.
        return Domain.Refusal(
            domain.Do("domuuid") is { Ok: true } defined && DomainFile.WithUuid(resource.Config, defined.Output.Trim()) is { } xml
                ? domain.Virsh(["create", "/dev/stdin"], xml)
                : domain.Virsh(["create", resource.Config]));
    }
}
