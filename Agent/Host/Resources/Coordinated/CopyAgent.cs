using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Attributes;
using ClusterPortal.Agent.Host.Programs;
using ClusterPortal.Agent.Host.Resources.Databases;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Coordinated;

/// <summary>What the coordinated copies of a node share.</summary>
/// <param name="ToolFolder">It must allow execution, which /run often does not.</param>
/// <param name="RunFolder">It outlives the agent but not the boot.</param>
/// <param name="Changed">Tells the core of changed promotion scores before it returns.</param>
internal sealed record CopySurroundings(
    AttributeClient Client, string OcfRoot, Func<ClusterTopology?> Topology, string ToolFolder, string RunFolder, Action Changed);

/// <summary>Runs the OCF agent of a coordinated clone with Pacemaker's variables and tools, one call at a time.</summary>
internal sealed class CopyAgent(OcfResource clone, CopySurroundings around)
{
    private const string MetaPrefix = "OCF_RESKEY_CRM_meta_";

    private readonly Lock _calling = new();
    private volatile CancellationTokenSource? _needsQuorum;

    /// <value>As it runs here, which counts for more than a newer revision.</value>
    public OcfResource Clone
    {
        get;
        set => (field, Server) = (value, ReferenceEquals(field, value) ? Server : IDatabaseServer.Of(value));
    } = clone;

    /// <inheritdoc cref="IDatabaseServer.Of"/>
    public IDatabaseServer? Server { get; private set; } = IDatabaseServer.Of(clone);

    /// <value>The last tool call that was refused since the copy's start.</value>
    public string? Refused { get; set; }

    /// <value>A revision changes it without a restart.</value>
    public TimeSpan NotifyTimeout => TimeSpan.FromMilliseconds(Declared.NotifyTimeoutMs ?? Declared.MonitorTimeoutMs);

    private OcfResource Declared => around.Topology()?.Groups.SelectMany(group => group.Resources).OfType<OcfResource>()
        .FirstOrDefault(declared => declared.Name == Clone.Name) ?? Clone;

    /// <summary>Ends a call that may be repeating a write for ever, and would hold up the demotion.</summary>
    public void QuorumLost() => _needsQuorum?.Cancel();

    /// <param name="step">For an action or a notification.</param>
    /// <param name="role">For a recurring monitor.</param>
    public ProgramEnd Run(ProgramTask task, CloneStep? step, CopyRole? role, CancellationToken cancellation)
    {
        using var calling = _calling.EnterScope();
        var isLeaving = step is { Action: CopyAction.Demote or CopyAction.Stop } && step.Has(around.Client.Node, CopyMarks.Acts);
        var needsQuorum = !isLeaving && (task.Verb is "promote" or "notify" || role is not null);
        var quorum = _needsQuorum = needsQuorum ? new() : null;
        if (!around.Client.IsOnline)
            QuorumLost();
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, quorum?.Token ?? default);
        try
        {
            ToolProgram.Install(around.ToolFolder);
            Directory.CreateDirectory(around.RunFolder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            using var tools = new ToolSession(around.RunFolder, around.Client, around.Topology(), Clone, acceptsStale: isLeaving);
            var end = either.IsCancellationRequested ? new(ExitCode: null, "", "", $"was killed before it finished")
                : ProgramRun.Run(Call(task, step, role, tools.SocketPath), task.Longest, either.Token);
            Refused = tools.Refused ?? Refused;
            return end;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new(ExitCode: null, "", "", $"cannot be run: {e.Message}");
        }
    }

    private ProgramCall Call(ProgramTask task, CloneStep? step, CopyRole? role, string socket)
    {
        var (call, topology) = (OcfAgent.Call(Clone, around.OcfRoot, around.Client.Node, nodes: 1, task), around.Topology());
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
