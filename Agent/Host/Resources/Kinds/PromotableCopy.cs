using ClusterPortal.Agent.Host.Programs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>This node's copy of a promotable OCF clone. It runs in either role; <see cref="PrimaryRole"/> changes the role.</summary>
internal sealed class PromotableCopy(OcfResource clone, KindSurroundings around, PromotableCopies copies) : IResourceKind
{
    /// <summary>The exit status of the last monitor action.</summary>
    private int? _status;

    /// <summary>By the last monitor action. 191 is a degraded primary.</summary>
    public bool IsPrimary => _status is 8 or 191;

    /// <summary>By the last monitor action: it is primary and has failed.</summary>
    public bool IsFailedPrimary => _status == 9;

    private TimeSpan ProbeTimeout => TimeSpan.FromMilliseconds(clone.MonitorTimeoutMs);

    private static Sentence NoScore(string reason) => $"its promotion score cannot be stored: {reason}";

    /// <summary>The error may have come in the middle of the action.</summary>
    private static ActionResult Unwritable(string reason) => ActionResult.Failed(NoScore(reason)) with { Interrupted = true };

    /// <summary>A start demotes, so it is not run below a primary role that the cluster holds. Any other primary is demoted.</summary>
    public ActionResult Start(TimeSpan longest) => copies.Act(clone.Name, () =>
    {
        Probe(ProbeTimeout, TimeSpan.Zero, CancellationToken.None);
        if (IsPrimary && copies.IsHeld(clone.Name))
            return ActionResult.Done;
        if (IsPrimary && Change("demote", longest, CancellationToken.None).Failure is { } refusal)
            return ActionResult.Failed(refusal);
        copies.RemoveScore(clone.Name);
        return Agent(verb => verb).Start(longest);
    }, Unwritable);

    public ActionResult Stop(TimeSpan longest, CancellationToken cancellation) => copies.Act(clone.Name, () =>
    {
        Probe(ProbeTimeout, TimeSpan.Zero, cancellation);
        var result = IsPrimary && Change("demote", longest, cancellation) is { Ok: false } refused
            ? refused
            : Agent(verb => verb).Stop(longest, cancellation);
        copies.RemoveScore(clone.Name);
        return result;
    }, Unwritable);

    /// <summary>A primary that no group holds is a failure: another node may be promoted beside it.</summary>
    public ResourceWord? Ask(TimeSpan longest, TimeSpan interval, CancellationToken cancellation) => copies.Act(clone.Name, () =>
        Probe(longest, interval, cancellation) is var word && interval > TimeSpan.Zero && IsPrimary && !copies.IsHeld(clone.Name)
            ? ResourceWord.Unknown($"it is primary, but the cluster has not promoted it")
            : word, reason => ResourceWord.NotInstalled(NoScore(reason)));

    /// <summary>Ends a promotion that may still be under way. If the start fails, the clone's monitor reports that.</summary>
    public ActionResult Restart(CancellationToken cancellation) => copies.Act(clone.Name, () =>
    {
        if (Stop(TimeSpan.FromMilliseconds(clone.StopTimeoutMs), cancellation) is { Ok: false } refused)
            return refused;
        if (Status(ProbeTimeout, TimeSpan.Zero, cancellation) is { Condition: not ResourceCondition.Stopped } word)
            return ActionResult.Failed(word.Detail);
        copies.Doubt(clone.Name, inDoubt: false);
        Start(TimeSpan.FromMilliseconds(clone.StartTimeoutMs));
        return ActionResult.Done;
    }, Unwritable);

    /// <summary>The result of the monitor action as it is.</summary>
    public ResourceWord? Status(TimeSpan longest, TimeSpan interval, CancellationToken cancellation) =>
        copies.Act(clone.Name, () => Probe(longest, interval, cancellation), reason => ResourceWord.NotInstalled(NoScore(reason)));

    /// <summary>Runs promote or demote between its two notifications. As in Pacemaker, a failed notification changes nothing.</summary>
    public ActionResult Change(string action, TimeSpan longest, CancellationToken cancellation) => copies.Act(clone.Name, () =>
    {
        Notify("pre", action, cancellation);
        var agent = Agent(_ => action, probes: false);
        var result = action == "promote" ? agent.Start(longest) : agent.Stop(longest, cancellation);
        if (result.Ok)
            Notify("post", action, cancellation);
        return result;
    }, Unwritable);

    private ResourceWord? Probe(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        _status = null;
        return Agent(verb => verb).Ask(longest, interval, cancellation);
    }

    private ProgramKind Agent(Func<string, string> action, bool probes = true) =>
        new(task => Call(task with { Verb = action(task.Verb) }, []), end =>
        {
            _status = end.ExitCode;
            return OcfAgent.Read(end);
        })
        {
            ProbeBeforeStart = probes ? ProbeTimeout : null,
        };

    private void Notify(string type, string action, CancellationToken cancellation)
    {
        const string prefix = "OCF_RESKEY_CRM_meta_notify_";
        var primary = action == "promote" == (type == "post");
        ProgramRun.Run(Call(new ProgramTask("notify", ProbeTimeout, TimeSpan.Zero),
        [
            (prefix + "type", type), (prefix + "operation", action), ($"{prefix}{action}_uname", around.Node),
            (prefix + (primary ? "master_uname" : "slave_uname"), around.Node),
            (prefix + (primary ? "promoted_uname" : "unpromoted_uname"), around.Node),
        ]), ProbeTimeout, cancellation);
    }

    private ProgramCall Call(ProgramTask task, (string Name, string Value)[] more)
    {
        var call = OcfAgent.Call(clone, around, task);
        var environment = call.Environment.ToDictionary(StringComparer.Ordinal);
        foreach (var (name, value) in copies.Environment(clone.Name).Concat(more))
            environment[name] = value;
        return call with { Environment = environment };
    }
}
