using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>
/// A host on which every start, stop and write succeeds, for playing the core and its executor in virtual time. What reaches beyond the
/// host is left to the subclass, which may also make programs slow or missing.
/// </summary>
public abstract class IdealHost : IEffectHandler
{
    private readonly GroupRunner _groups;
    private readonly Dictionary<string, List<IPAddress>> _anycast = new(StringComparer.Ordinal);

    protected IdealHost()
    {
        var system = new IdealSystem(this, () => Now);
        var vipFilter = new VipFilterControl(system, system, system);
        _groups = new GroupRunner(system, vipFilter, system, system, new RunnerPorts(Later, Answer, (_, _) => { }) { Serving = Announce });
    }

    protected abstract Instant Now { get; }

    /// <summary>One step of the core, with its effects.</summary>
    public abstract void Take(NodeInput input);

    public abstract void Handle(SendHeartbeat effect);

    public abstract void Handle(FenceNode effect);

    public abstract void Handle(EmitEvent effect);

    public abstract void Handle(HandoverDone effect);

    public void Handle(ChangeGroup effect) => _groups.Change(effect);

    public virtual void Handle(StopGroup effect) => _groups.Stop(effect);

    public void Handle(HoldGroup effect) => _groups.Hold(effect);

    public void Handle(ResumeMonitors effect) => _groups.ResumeMonitors(effect.Group);

    public void Handle(RenewLease effect) => _groups.Renew(effect);

    public void Handle(AnnounceGroup effect) => _groups.Announce(effect.Group);

    public virtual void Handle(MigrateGroup effect) => _groups.Migrate(effect);

    public void Handle(ProbeGroup effect) => _groups.Probe(effect);

    public void Handle(PersistState effect) => Answer(effect.State);

    public virtual void Handle(WithdrawFencing effect)
    {
        // A device without a delay has already acted.
    }

    public void Handle(NotifyGroup effect)
    {
        // A hook has no effect on placement, and must not run for something that is only played.
    }

    public void Handle(ReplicaStatus effect)
    {
        // A prediction takes the promotion scores from the reported conditions, which already exclude a stale copy.
    }

    public void Handle(AttributeStatus effect)
    {
        // No OCF agent runs in a prediction, so nothing reads attributes.
    }

    protected internal virtual void Start(Resource resource, Action<Sentence?> done) => done(null);

    protected internal virtual void Stop(Resource resource, Action<Sentence?> done) => done(null);

    protected internal virtual bool Lacks(IpResource vip) => false;

    /// <summary>The VIPs begin or cease to answer here.</summary>
    protected internal virtual void Serve(IEnumerable<IPAddress> vips, bool serves)
    {
    }

    /// <summary>Runs it after the current step.</summary>
    protected abstract void Later(Action action);

    protected virtual void Answer(NodeInput result) => Later(() => Take(result));

    private void Announce(ServedVips served)
    {
        var vips = served.Vips.Where(vip => vip.OnEveryMember).Select(vip => IPAddress.Parse(vip.Address)).ToList();
        Serve((_anycast.GetValueOrDefault(served.Group) ?? []).Except(vips), serves: false);
        Serve(_anycast[served.Group] = vips, serves: true);
    }
}
