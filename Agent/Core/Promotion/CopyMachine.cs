using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>
/// Drives this node's copy of a promotable clone, coordinated or not. The clone and its primary role belong to different
/// groups, and their calls run one after another. The driver calls from one thread; only <see cref="Status"/> may be read from others.
/// </summary>
public sealed class CopyMachine
{
    private readonly LocalCopy _copy;
    private readonly CloneControl _clone;
    private readonly RoutineQueue _queue;

    public CopyMachine(ICopyHost host, AttributeSession session)
    {
        _copy = new(host, session);
        _clone = new(_copy);
        _queue = new(session.Clock);
        Status = new(_copy);
        Repairs = new(_copy);
        if (_copy.IsCoordinated)
            _copy.Watch.Begin();
    }

    public CopyStatus Status { get; }

    public CopyRepairs Repairs { get; }

    /// <param name="role">Null: the clone itself.</param>
    public Routine<ActionResult> Start(PrimaryResource? role, TimeSpan longest) =>
        _queue.Run(() => role is null ? _clone.Start(longest) : new RoleControl(role, _copy).Start(longest));

    public Routine<ActionResult> Stop(PrimaryResource? role, TimeSpan longest, CancellationToken cancellation) => role is null
        ? _queue.Run(() => _clone.Stop(longest, cancellation))
        : QueueIfPrimary(() => new RoleControl(role, _copy).Stop(longest, cancellation));

    /// <param name="interval">The monitor's interval; zero for a single probe.</param>
    public Routine<ResourceWord> Ask(PrimaryResource? role, TimeSpan longest, TimeSpan interval, CancellationToken cancellation) =>
        role is null ? _queue.Run(() => _clone.Ask(longest, interval, cancellation))
        : interval > TimeSpan.Zero ? _queue.Run(() => new RoleControl(role, _copy).Ask(longest, interval, cancellation))
        : QueueIfPrimary(() => new RoleControl(role, _copy).Ask(longest, interval, cancellation));

    /// <summary>After the session has taken a new status.</summary>
    public void Follow() => _copy.Follow();

    /// <summary>
    /// A failover waits for the role's stop. Where that needs no action, it must not queue behind a long start of the copy.
    /// </summary>
    private Routine<T> QueueIfPrimary<T>(Func<Routine<T>> call) =>
        _copy is { IsCoordinated: true, IsInDoubt: false, IsPrimary: false, HasKilledPromotion: false }
        && _copy.State.Wants != CopyAction.Promote
            ? call()
            : _queue.Run(call);
}
