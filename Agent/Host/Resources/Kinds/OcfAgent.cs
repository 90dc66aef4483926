using System.Globalization;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Databases;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>
/// An agent of the distribution's resource-agents, run as Pacemaker runs it (OCF Resource Agent API 1.1): parameters and particulars in the
/// environment, exit codes for answers.
/// </summary>
internal static class OcfAgent
{
    private const string ReasonPrefix = "ocf-exit-reason:";
    private const string ErrorLevel = "ERROR: ";

    /// <summary>Where agents keep the state of what they started; the package makes it at boot only.</summary>
    private const string StateFolder = "/run/resource-agents";

    public static IResourceKind Of(OcfResource resource, KindSurroundings around)
    {
        return new ProgramKind(Program, Read)
        {
            ProbeBeforeStart = TimeSpan.FromMilliseconds(resource.MonitorTimeoutMs),
            Explain = end => Read(end).Detail,
            Reason = ReasonIn,
        };

        ProgramCall Program(ProgramTask task) =>
            Call(resource, around, task) with { Overrun = RecoveryOverrun.Of(resource, task.Verb, isAllowed: () => true) };
    }

    public static ProgramCall Call(OcfResource resource, KindSurroundings around, ProgramTask task) =>
        Call(resource, around.OcfRoot, around.Node, around.Nodes, task);

    public static ProgramCall Call(OcfResource resource, string root, string node, int nodes, ProgramTask task) =>
        new(PathOf(resource, root), task.Verb == "status" ? "monitor" : task.Verb)
        {
            Environment = Describe(resource, root, node, nodes, task),
        };

    /// <summary>The variables with which an OCF agent finds stand-ins for Pacemaker's tools.</summary>
    public static IEnumerable<(string Name, string Value)> ToolsIn(string folder) =>
        [("HA_SBIN_DIR", folder), ("PATH", $"{folder}:{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin:/usr/bin:/sbin:/bin")];

    public static string PathOf(OcfResource resource, string root) => $"{root}/resource.d/{resource.Provider}/{resource.Type}";

    public static ResourceWord Read(ProgramEnd end)
    {
        var code = end.ExitCode ?? -1;
        var meaning = MeaningOf(code);
        var said = ReasonIn(end);
        Sentence detail = code == OcfExit.Running || said is "" ? (Sentence)$"{code} ({meaning})" : $"{code} ({meaning}): {said}";
        return code switch
        {
            OcfExit.Running or OcfExit.Promoted => ResourceWord.Running(detail),
            OcfExit.Degraded or OcfExit.DegradedPromoted => ResourceWord.Impaired(detail),
            OcfExit.NotRunning => ResourceWord.Stopped(detail),
            OcfExit.WrongParameter or OcfExit.NotInstalled => ResourceWord.NotInstalled(detail),
            _ => ResourceWord.Unknown(detail),
        };
    }

    public static AgentResult ResultOf(ProgramEnd end)
    {
        var word = end switch
        {
            { Missing: true } => ResourceWord.NotInstalled(end.Reason),
            { WasPrevented: true } => ResourceWord.Unasked(end.Reason),
            { ExitCode: null } => ResourceWord.Unknown(end.Said is "" ? end.Reason : $"{end.Reason}: {end.Said}"),
            _ => Read(end),
        };
        return new(end.Missing ? null : end.ExitCode, word) { Survivors = end.Survivors };
    }

    private static Sentence MeaningOf(int code) => code switch
    {
        OcfExit.Running => $"running",
        OcfExit.GenericError => $"generic error",
        OcfExit.WrongParameter => $"a parameter is wrong on this node",
        OcfExit.NotImplemented => $"not implemented",
        OcfExit.NoPermission => $"insufficient permissions",
        OcfExit.NotInstalled => $"not installed",
        OcfExit.Misconfigured => $"misconfigured",
        OcfExit.NotRunning => $"not running",
        OcfExit.Promoted => $"running as promoted",
        OcfExit.FailedPromoted => $"failed as promoted",
        OcfExit.Degraded or OcfExit.DegradedPromoted => $"running, but degraded",
        _ => (Sentence)$"not an OCF exit code",
    };

    private static string ReasonIn(ProgramEnd end)
    {
        var lines = end.Errors.Split('\n');
        if (lines.LastOrDefault(one => one.StartsWith(ReasonPrefix, StringComparison.Ordinal)) is { } reason)
            return ProgramEnd.Excerpt(reason[ReasonPrefix.Length..].Trim());

        // An agent that waits for a failed program logs so much meanwhile that the end of its output no longer has the error.
        var error = lines.LastOrDefault(one => one.Contains(ErrorLevel, StringComparison.Ordinal));
        if (error is null || end.Said.Contains(ErrorLevel, StringComparison.Ordinal))
            return end.Said;
        return ProgramEnd.Excerpt(error[error.IndexOf(ErrorLevel, StringComparison.Ordinal)..]);
    }

    private static SortedDictionary<string, string> Describe(OcfResource resource, string root, string node, int nodes, ProgramTask task)
    {
        Directory.CreateDirectory(StateFolder);
        var verb = task.Verb == "status" ? "monitor" : task.Verb;
        var environment = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["OCF_ROOT"] = root,
            ["OCF_RA_VERSION_MAJOR"] = "1",
            ["OCF_RA_VERSION_MINOR"] = "1",
            ["OCF_RESOURCE_INSTANCE"] = resource.Name,
            ["OCF_RESOURCE_PROVIDER"] = resource.Provider,
            ["OCF_RESOURCE_TYPE"] = resource.Type,
            ["OCF_CHECK_LEVEL"] = "0",
            ["OCF_EXIT_REASON_PREFIX"] = ReasonPrefix,
            ["HA_RSCTMP"] = StateFolder,
            ["HA_LOGD"] = "no",
            ["HA_LOGFACILITY"] = "none", // agents log to standard error then, which is kept for the reason of a failure
            // The feature set of Pacemaker 2.1.5, whose environment this is.
            ["OCF_RESKEY_crm_feature_set"] = "3.16.1",
            ["OCF_RESKEY_CRM_meta_name"] = verb,
            ["OCF_RESKEY_CRM_meta_timeout"] = Milliseconds(task.Longest),
            ["OCF_RESKEY_CRM_meta_interval"] = Milliseconds(task.Interval), // 0 is a probe
            ["OCF_RESKEY_CRM_meta_on_node"] = node,
        };
        if (resource.OnEveryMember)
        {
            environment["OCF_RESKEY_CRM_meta_clone"] = "0";
            environment["OCF_RESKEY_CRM_meta_clone_max"] = nodes.ToString(CultureInfo.InvariantCulture);
            environment["OCF_RESKEY_CRM_meta_clone_node_max"] = "1";
            environment["OCF_RESKEY_CRM_meta_globally_unique"] = "false";
        }

        // Its debug lines would be quoted as the reason of a failure. Agents in Python take any value, even 0, as a request for them.
        if (resource.Type == "pgsqlms")
            environment["HA_debug"] = "0";
        // Otherwise pg_ctl would give up on the replay in a promotion after 60 s, whatever time the action has.
        if (resource.Type == "pgsqlms" && verb == "promote")
            environment["PGCTLTIMEOUT"] = Overrun.Longest.TotalSeconds.ToString(CultureInfo.InvariantCulture);
        foreach (var (name, value) in resource.Parameters)
            environment["OCF_RESKEY_" + name] = value;
        return environment;
    }

    private static string Milliseconds(TimeSpan time) => ((long)time.TotalMilliseconds).ToString(CultureInfo.InvariantCulture);
}
