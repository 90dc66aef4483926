using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips.Cloud;

/// <summary>Runs <c>check</c> for a VIP that this node does not hold. Any answer shows that program, credentials and API work.</summary>
internal sealed class StandbyCheck(string group, IpResource vip, TimeSpan interval) : IDisposable
{
    private readonly Worker _worker = new("standby check");
    private readonly CancellationTokenSource _end = new();
    private volatile DeliveryFact _fact = new(group, DeliveryState.Untested);
    private int _errors;

    public DeliveryFact Fact => _fact;

    public bool IsFor(IpResource other, TimeSpan otherInterval) => AttachCommand.IsSame(vip, other) && interval == otherInterval;

    public void Start() => _worker.Post(Check);

    public void Dispose()
    {
        _end.Cancel();
        _worker.Dispose();
    }

    private void Check()
    {
        if (AttachCommand.Check(vip, _end.Token) is not { } end)
            return;
        _errors = end.Ok || end.ExitCode == AttachCommand.Elsewhere ? 0 : _errors + 1;
        _fact = _errors switch
        {
            0 => new(group, DeliveryState.Able),
            1 => _fact,
            _ => new(group, DeliveryState.Unable, $"the attach command cannot check {vip.Address}: {end.Failure}"),
        };
        _worker.PostAt(LeaseClock.Now + (_errors == 1 ? AttachTiming.SecondLook : interval), Check);
    }
}
