using System.Collections.Concurrent;
using ClusterPortal.Agent.Host.Platform.Programs;

namespace ClusterPortal.Agent.Host.Health.Conditions;

/// <summary>Runs a tracked script or a notify hook, under another account where one is named.</summary>
internal static class UserCommand
{
    private static readonly ConcurrentDictionary<string, ProgramEnd> PrimaryGroups = new(StringComparer.Ordinal);

    /// <param name="user"><c>user</c> or <c>user:group</c>.</param>
    public static ProgramEnd Run(ProgramCall call, string? user, TimeSpan longest, CancellationToken cancellation)
    {
        if (user?.Split(':') is not [var name, .. var rest] || ProgramRun.Find(call.Arguments[0]) is not { } program)
            return ProgramRun.Run(call, longest, cancellation);
        var group = rest is [var named] ? new ProgramEnd(0, named, "") : PrimaryGroup(name, longest, cancellation);
        if (group.ExitCode is null)
            return group with { WasPrevented = !group.Missing };
        if (!group.Ok)
            return group with { Trouble = $"there is no user {name} on this node" };

        string[] asUser = ["setpriv", "--reuid", name, "--regid", group.Output.Trim(), "--init-groups"];
        var end = ProgramRun.Run(call with { Arguments = [.. asUser, program, .. call.Arguments.Skip(1)] }, longest, cancellation);
        var isLate = end is { ExitCode: null, WasPrevented: false } && !cancellation.IsCancellationRequested;
        return isLate && !ProgramRun.IsPrompt(new ProgramCall([.. asUser, "true"]))
            ? end with { Trouble = $"this machine is too slow to run its programs, or to look up users", WasPrevented = true }
            : end;
    }

    private static ProgramEnd PrimaryGroup(string user, TimeSpan longest, CancellationToken cancellation)
    {
        if (PrimaryGroups.TryGetValue(user, out var group))
            return group;
        var end = ProgramRun.Run(new ProgramCall("id", "-g", "--", user), longest, cancellation);
        return end.Ok ? PrimaryGroups[user] = end : end;
    }
}
