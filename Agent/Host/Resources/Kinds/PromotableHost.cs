using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Databases;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>Runs the OCF agent of a promotable clone that is not coordinated. Its score stays on this node.</summary>
internal sealed class PromotableHost(PromotableCopies copies, OcfResource clone, KindSurroundings around) : ICopyHost
{
    public OcfResource Clone { get; set; } = clone;

    public IReadOnlyList<string> Nodes => [around.Node];

    public TimeSpan DeclaredStopTimeout => TimeSpan.FromMilliseconds(Clone.StopTimeoutMs);

    public bool? CommitAlone => false;

    public TimeSpan Deadtime => TimeSpan.Zero;

    public bool CanBeFenced => false;

    public bool IsManaged => false;

    public IDatabase? Database => null;

    public TimeSpan NotifyTimeout => TimeSpan.FromMilliseconds(Clone.MonitorTimeoutMs);

    /// <summary>The record of started resources says all that a probe cannot: whether the cluster has promoted the copy.</summary>
    public CopyRecord? LoadRecord() => (copies.Started?.Read() ?? []).SelectMany(group => group.Resources)
        .Any(resource => resource is PrimaryResource role && role.Of == Clone.Name) ? new(CopyRole.Primary, Since: 0) : null;

    public void SaveRecord(CopyRecord? record)
    {
        // The program runner keeps that record.
    }

    public void Changed()
    {
        // Only a call of the OCF agent changes the score, and Run reports that.
    }

    public Routine<Sentence?> VerifyReplica() =>
        copies.Thread.Offload(() => copies.Verify(Clone.Name).Objection(Clone.Name), Sentence.Verbatim);

    public Routine<AgentResult> Run(AgentCall call, CancellationToken cancellation) => copies.Thread.Offload(() =>
    {
        var before = copies.Score(Clone.Name);
        var result = RunWithTool(call, cancellation);
        if (copies.Score(Clone.Name) != before)
            copies.ScoreChanged?.Invoke();
        return result;
    }, why => AgentResult.Unfinished($"cannot be run: {why}"));

    private AgentResult RunWithTool(AgentCall call, CancellationToken cancellation)
    {
        try
        {
            copies.InstallTool();
            if (call.Verb == "start")
                copies.RemoveScore(Clone.Name);
            var end = ProgramRun.Run(Program(call), call.Longest, cancellation);
            if (call.Verb == "stop")
                copies.RemoveScore(Clone.Name);
            return OcfAgent.ResultOf(end);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Sentence why = $"its promotion score cannot be stored: {e.Message}";
            return call.Step is null ? new(ExitCode: null, ResourceWord.NotInstalled(why)) : AgentResult.Unfinished(why);
        }
    }

    private ProgramCall Program(AgentCall call)
    {
        var program = OcfAgent.Call(Clone, around, new(call.Verb, call.Longest, call.Interval));
        var environment = program.Environment.ToDictionary(StringComparer.Ordinal);
        foreach (var (name, value) in copies.Environment(Clone.Name))
            environment[name] = value;
        foreach (var (name, value) in call is { Verb: "notify", Step: { } step } ? Notification(step) : [])
            environment["OCF_RESKEY_CRM_meta_notify_" + name] = value;
        return program with
        {
            Environment = environment,
            LeavesDaemon = call.Verb is "start" or "promote",
            Overrun = RecoveryOverrun.Of(Clone, call.Verb, call.MayOverrun),
        };
    }

    private (string Name, string Value)[] Notification(CloneStep step)
    {
        var (verb, isPrimary) = (AgentCall.VerbOf(step.Action), step.Action == CopyAction.Promote == (step.Stage == StepStage.Post));
        return
        [
            ("type", step.Stage == StepStage.Pre ? "pre" : "post"), ("operation", verb), (verb + "_uname", around.Node),
            (isPrimary ? "master_uname" : "slave_uname", around.Node), (isPrimary ? "promoted_uname" : "unpromoted_uname", around.Node),
        ];
    }
}
