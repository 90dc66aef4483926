using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Shell.Views;

/// <summary>The exit codes of a Nagios plugin.</summary>
internal enum PluginState
{
    Ok = 0,
    Warning = 1,
    Critical = 2,
    Unknown = 3,
}

/// <summary>What <c>status --nagios</c> reports.</summary>
internal sealed record PluginResult(PluginState State, string Text)
{
    /// <summary>A cluster whose state is unknown may be down, so it ranks above one with a warning.</summary>
    private static readonly PluginState[] WorstFirst = [PluginState.Critical, PluginState.Unknown, PluginState.Warning, PluginState.Ok];

    /// <summary>NRPE gives up after 10 s, and then reports CRITICAL.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(8);

    /// <param name="read">May block its thread, which ends with the process.</param>
    /// <param name="source">Who is asked.</param>
    public static async Task<PluginResult> InTimeAsync(Func<Task<PluginResult>> read, string source, TimeProvider time)
    {
        try
        {
            return await Task.Run(read).WaitAsync(Limit, time);
        }
        catch (TimeoutException)
        {
            return Unknown($"The {source} did not answer within {Limit.Seconds} s.");
        }
    }

    public static PluginResult Unknown(string reason) => new(PluginState.Unknown, reason);

    /// <summary>A monitoring system would read the usual exit code of a usage error, 2, as an outage.</summary>
    public static bool IsWanted(IEnumerable<string> arguments) => arguments.Contains("--nagios", StringComparer.Ordinal);

    /// <summary>The result of the cluster that is worst off. Among several, it is named.</summary>
    public static PluginResult WorstOf(IReadOnlyList<(string Name, Verdict Verdict)> clusters)
    {
        if (clusters.Count == 0)
            return Unknown("There is no cluster yet.");
        var (name, verdict) = clusters.MinBy(cluster => Array.IndexOf(WorstFirst, StateOf(cluster.Verdict)));
        var healthy = clusters.Count(cluster => StateOf(cluster.Verdict) == PluginState.Ok);
        var among = clusters.Count > 1 ? $"Healthy clusters: {healthy} of {clusters.Count}. {name}: " : "";
        return new(StateOf(verdict), $"{among}{Wording.Title(verdict)}. {Wording.Sentence(verdict)}");
    }

    public PluginResult WithWarning(string warning) => new(State == PluginState.Ok ? PluginState.Warning : State, $"{Text} {warning}");

    /// <returns>The exit code.</returns>
    public int Print()
    {
        // Nagios reads whatever follows a vertical bar as performance data.
        Terminal.Line($"CLUSTER {State.ToString().ToUpperInvariant()}: {Terminal.WithoutTokens(Text).Replace('|', '/')}");
        return (int)State;
    }

    private static PluginState StateOf(Verdict verdict) => verdict.Grade switch
    {
        _ when StatusCheck.Passes(verdict) => PluginState.Ok,
        "warn" => PluginState.Warning,
        "bad" => PluginState.Critical,
        _ => PluginState.Unknown,
    };
}
