using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Resources.Attributes;
using ClusterPortal.Agent.Host.Resources.Databases;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Coordinated;

/// <summary>What the coordinated copies of a node share.</summary>
/// <param name="ToolFolder">It must allow execution, which /run often does not.</param>
/// <param name="RunFolder">It outlives the agent but not the boot.</param>
/// <param name="Changed">Tells the core of changed promotion scores before it returns.</param>
internal sealed record CopySurroundings(
    AttributeSession Session, RoutineThread Thread, Func<ClusterTopology?> Topology, string ToolFolder, string RunFolder, Action Changed)
{
    public AttributeClient Client { get; } = new(Session, Thread);

    /// <value>Gets a clone, and the folder in which its rewind has saved the log that it drops.</value>
    public Action<string, string>? SavedLog { get; init; }

    public IDatabase? DatabaseOf(OcfResource clone) => OffloadedDatabase.Of(clone, Thread, folder => SavedLog?.Invoke(clone.Name, folder));
}

/// <summary>Runs the OCF agent of a coordinated clone with Pacemaker's variables and tools.</summary>
internal sealed class CoordinatedHost(OcfResource clone, CopySurroundings around) : ICopyHost
{
    private const string MetaPrefix = "OCF_RESKEY_CRM_meta_";

    public OcfResource Clone
    {
        get;
        set => (field, Database) = (value, Planner.SameRun(field, value) ? Database : around.DatabaseOf(value));
    } = clone;

    public IDatabase? Database { get; private set; } = around.DatabaseOf(clone);

    public IReadOnlyList<string> Nodes => StatusTools.NodesOf(around.Topology(), Clone.Name);

    /// <value>The last tool call that was refused since the copy's start.</value>
    public string? Refused { get; private set; }

    /// <value>A revision changes it without a restart.</value>
    public TimeSpan NotifyTimeout => TimeSpan.FromMilliseconds(Declared.NotifyTimeoutMs ?? Declared.MonitorTimeoutMs);

    public TimeSpan DeclaredStopTimeout => TimeSpan.FromMilliseconds(Declared.StopTimeoutMs);

    public bool? CommitAlone => Declared.CommitAlone;

    public TimeSpan Deadtime => TimeSpan.FromMilliseconds((around.Topology()?.Timing ?? new()).DeadtimeMs);

    public bool CanBeFenced => around.Topology() is { } topology && FencePlan.Levels(topology, around.Client.Node).Count > 0;

    public bool IsManaged =>
        around.Topology()?.Groups.Any(group => group.Unmanaged != true && group.Resources.Any(one => one.Name == Clone.Name)) == true;

    private OcfResource Declared => around.Topology()?.Groups.SelectMany(group => group.Resources).OfType<OcfResource>()
        .FirstOrDefault(declared => declared.Name == Clone.Name) ?? Clone;

    private string RecordFile => Path.Combine(around.RunFolder, Clone.Name + ".role");

    public CopyRecord? LoadRecord() => PromotableCopies.Read(RecordFile)?.Split(' ') is [var role, var since, "."]
        && Enum.TryParse<CopyRole>(role, out var known) ? new(known, CopyState.Number(since)) : null;

    public void SaveRecord(CopyRecord? record)
    {
        try
        {
            File.Delete(RecordFile);
            if (record is not null)
                File.WriteAllText(RecordFile, $"{record.Role} {record.Since} .");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next process probes.
        }
    }

    public async Routine<Sentence?> VerifyReplica() => null;

    public void Changed() => around.Changed();

    public Routine<AgentResult> Run(AgentCall call, CancellationToken cancellation) =>
        around.Thread.Offload(() => RunWithTools(call, cancellation), why => AgentResult.Unfinished($"cannot be run: {why}"));

    private AgentResult RunWithTools(AgentCall call, CancellationToken cancellation)
    {
        var ending = call.Verb is "notify" or "promote" ? around.Thread.Ending : default; // they need quorum, which ends with the agent
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, ending);
        ToolProgram.Install(around.ToolFolder);
        Directory.CreateDirectory(around.RunFolder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        using var tools = new ToolSession(around.RunFolder, around.Client, around.Topology(), Clone, call);
        var overrun = RecoveryOverrun.Of(Clone, call.Verb, call.MayOverrun);
        var announced = overrun is null ? call.Longest : Overrun.Longest; // pgsqlms gives up by itself after the time that it is told
        var program = Call(new(call.Verb, announced, call.Interval), call.Step, call.Role, tools.SocketPath);
        var end = ProgramRun.Run(program with { Overrun = overrun }, call.Longest, either.Token);
        Refused = tools.Refused ?? (call.Verb == "start" ? null : Refused);
        return OcfAgent.ResultOf(end);
    }

    private ProgramCall Call(ProgramTask task, CloneStep? step, CopyRole? role, string socket)
    {
        var call = OcfAgent.Call(Clone, KindSurroundings.DefaultOcfRoot, around.Client.Node, nodes: 1, task);
        var topology = around.Topology();
        var (environment, nodes) = (call.Environment.ToDictionary(StringComparer.Ordinal), StatusTools.NodesOf(topology, Clone.Name));
        foreach (var (name, value) in StatusTools.MetaOf(topology, Declared))
            environment[MetaPrefix + name.Replace('-', '_')] = value;
        environment[MetaPrefix + "clone"] = $"{Math.Max(0, nodes.IndexOf(around.Client.Node))}";
        if (role is not null && task.Interval > TimeSpan.Zero)
            environment[MetaPrefix + "role"] = role == CopyRole.Primary ? "Promoted" : "Unpromoted";
        var all = (topology?.Nodes ?? []).Select(node => node.Name);
        var transition = step is null || NotifyTimeout == TimeSpan.Zero ? [] : NotifyVariables.Of(step, Clone.Name, nodes, all);
        foreach (var (name, value) in transition)
            environment[MetaPrefix + name] = value;
        foreach (var (name, value) in ToolProgram.Variables.Concat(OcfAgent.ToolsIn(around.ToolFolder)))
            environment[name] = value;
        environment[ToolProgram.SocketVariable] = socket;
        // Some OCF agents start their server in demote, promote or notify.
        return call with { Environment = environment, LeavesDaemon = step is not null };
    }
}
