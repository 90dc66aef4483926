using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips.Cloud;

/// <summary>
/// Points one VIP at this node through the user's command, and checks that it stays so: a late call of the previous owner can still win.
/// Nothing is detached at a stop, and no result fails the group, because every node depends on the same API.
/// </summary>
internal sealed class Attachment(
    string group, IpResource vip, Func<ClusterTopology> topology, LeaseClock lease, EventLog events, Action changed) : IDisposable
{
    /// <summary>An API may show a change only after a moment, so the first attach gets this many checks.</summary>
    private const int MostConfirmations = 3;

    private readonly Worker _worker = new("attach");
    private readonly CancellationTokenSource _end = new();
    private volatile CloudReport? _report;
    private int _failures;
    private long _checks;

    /// <summary>The checks that have found the VIP elsewhere since one last succeeded.</summary>
    private int _denials;

    /// <value>Null until the first check of an adopted VIP has ended.</value>
    public CloudReport? Report => _report;

    public bool IsFor(IpResource other) => AttachCommand.IsSame(vip, other);

    /// <param name="wasAttached">It is only checked, so that a failing API does not look like an outage.</param>
    public void Start(bool wasAttached) => _worker.Post(wasAttached ? Check : Attach);

    /// <summary>Ends a call that is under way, without waiting for it.</summary>
    public void Cancel() => _end.Cancel();

    public void Dispose()
    {
        Cancel();
        _worker.Dispose();
    }

    private void Attach()
    {
        if (_failures == 0)
            Publish(CloudState.Attaching, null);
        if (Run(AttachCommand.Attach, Attach) is not { } end)
            return;
        if (!end.Ok)
            Fail(end.Failure, _failures == 0 && vip.MonitorIntervalMs > 0 ? AttachUnlessHere : Attach);
        else if (vip.MonitorIntervalMs > 0)
            Confirm();
        else
            Succeed(end);
    }

    /// <summary>The VIP may have been here already, or the failed call may have taken effect. Yielding would then do harm.</summary>
    private void AttachUnlessHere()
    {
        if (Run(AttachCommand.Check, AttachUnlessHere) is not { } end)
            return;
        if (end.Ok)
            Succeed(end);
        else
            Attach();
    }

    /// <summary>An error of the check leaves the word of <c>attach</c> standing, unless an earlier check has contradicted it.</summary>
    private void Confirm()
    {
        if (Run(AttachCommand.Check, Confirm) is not { } end)
            return;
        _denials += end.ExitCode == AttachCommand.Elsewhere ? 1 : 0;
        if (end.Ok || _denials == 0)
            Succeed(end);
        else if (end.ExitCode != AttachCommand.Elsewhere)
            Fail(end.Failure, Confirm);
        else if (_denials < MostConfirmations)
            _worker.PostAt(LeaseClock.Now + AttachTiming.SecondLook, Confirm);
        else
            Fail($"attach succeeds, but check finds the address elsewhere", Attach);
    }

    private void Check()
    {
        if (Run(AttachCommand.Check, Check) is not { } end)
            return;
        if (end.ExitCode != AttachCommand.Elsewhere)
        {
            Watch(end);
            return;
        }

        _denials = 1;
        Attach();
    }

    private void Succeed(ProgramEnd end)
    {
        (_failures, _denials, _checks) = (0, 0, 0);
        events.Emit(EventKind.AddressAttached, EventSeverity.Info, ("address", vip.Address));
        Watch(end);
    }

    private void Watch(ProgramEnd last)
    {
        Publish(last.Ok ? CloudState.Ready : CloudState.Unknown, last.Failure);
        if (vip.MonitorIntervalMs > 0)
            _worker.PostAt(LeaseClock.Now + AttachTiming.OwnerInterval(topology(), vip, _checks++), Check);
    }

    private void Fail(Sentence? reason, Action retry)
    {
        Publish(CloudState.Failed, reason);
        if (++_failures == 1)
            events.Emit(EventKind.AttachFailed, EventSeverity.Error, ("address", vip.Address), ("reason", _report!.Detail));
        _worker.PostAt(LeaseClock.Now + AttachTiming.Retry(topology(), vip, _failures), retry);
    }

    /// <summary>Null: the node may no longer own the VIP, as when the agent wakes from a pause.</summary>
    private ProgramEnd? Run(Func<IpResource, CancellationToken, ProgramEnd?> command, Action again)
    {
        if (lease.Holds)
            return command(vip, _end.Token);
        _worker.PostAt(LeaseClock.Now + TimeSpan.FromSeconds(1), again);
        return null;
    }

    private void Publish(CloudState state, Sentence? reason)
    {
        _report = new CloudReport(group, vip.Address, state, Sentence.TextOrNull(reason) ?? "");
        changed();
    }
}
