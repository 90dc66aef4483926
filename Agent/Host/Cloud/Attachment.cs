using ClusterPortal.Agent.Host.Events;
using ClusterPortal.Agent.Host.Programs;
using ClusterPortal.Agent.Host.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cloud;

/// <summary>
/// Points one VIP at this node through the user's command, and checks that it stays so: a late call of the previous owner can still win.
/// Nothing is detached at a stop, and no result fails the group, because every node depends on the same API.
/// </summary>
internal sealed class Attachment(string group, IpResource vip, LeaseClock lease, EventLog events, Action changed) : IDisposable
{
    /// <summary>The exit status of <c>check</c> when the cloud delivers the address elsewhere or nowhere.</summary>
    private const int Elsewhere = 3;

    private static readonly TimeSpan LongestRetry = TimeSpan.FromSeconds(10);

    private readonly Worker _worker = new("attach");
    private readonly CancellationTokenSource _end = new();
    private volatile CloudReport? _report;
    private int _failures;

    /// <value>Null until the first check of an adopted VIP has ended.</value>
    public CloudReport? Report => _report;

    public bool IsFor(IpResource other) => vip.Attach!.SequenceEqual(other.Attach!, StringComparer.Ordinal)
        && vip == other with { Attach = vip.Attach };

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
        if (Run("attach", vip.StartTimeoutMs, Attach) is not { } end)
            return;
        if (end.Ok)
        {
            _failures = 0;
            events.Emit(EventKind.AddressAttached, EventSeverity.Info, ("address", vip.Address));
            Publish(CloudState.Ready, null);
            CheckLater();
            return;
        }

        Publish(CloudState.Failed, end);
        if (++_failures == 1)
            events.Emit(EventKind.AttachFailed, EventSeverity.Error, ("address", vip.Address), ("reason", _report!.Detail));
        _worker.PostAt(LeaseClock.Now + TimeSpan.FromSeconds(Math.Min(_failures, LongestRetry.TotalSeconds)), Attach);
    }

    private void Check()
    {
        if (Run("check", vip.MonitorTimeoutMs, Check) is not { } end)
            return;
        if (end.ExitCode == Elsewhere)
        {
            Attach();
            return;
        }

        Publish(end.Ok ? CloudState.Ready : CloudState.Unknown, end);
        CheckLater();
    }

    private void CheckLater()
    {
        if (vip.MonitorIntervalMs > 0)
            _worker.PostAt(LeaseClock.Now + TimeSpan.FromMilliseconds(vip.MonitorIntervalMs), Check);
    }

    /// <summary>Null: the node may no longer own the VIP, as when the agent wakes from a pause.</summary>
    private ProgramEnd? Run(string verb, int timeoutMs, Action again)
    {
        if (!lease.Holds || _end.IsCancellationRequested)
        {
            _worker.PostAt(LeaseClock.Now + TimeSpan.FromSeconds(1), again);
            return null;
        }

        var end = ProgramRun.Run(new ProgramCall([.. vip.Attach!, verb, vip.Address]), TimeSpan.FromMilliseconds(timeoutMs), _end.Token);
        var secrets = Redactor.Of(new ClusterTopology { Name = "", Groups = [new Group { Name = group, Resources = [vip] }] });
        return _end.IsCancellationRequested ? null : end with { Output = secrets.Clean(end.Output), Errors = secrets.Clean(end.Errors) };
    }

    private void Publish(CloudState state, ProgramEnd? end)
    {
        _report = new CloudReport(group, vip.Address, state, Sentence.TextOrNull(end?.Failure) ?? "");
        changed();
    }
}
