using System.Collections.Concurrent;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Conditions;

/// <summary>Runs a tracked script or a notify hook, under another account where one is named.</summary>
internal static class UserCommand
{
    private static readonly ConcurrentDictionary<string, string> PrimaryGroups = new(StringComparer.Ordinal);

    /// <summary>Null when it exits with status 0; else what went wrong.</summary>
    /// <param name="user"><c>user</c> or <c>user:group</c>.</param>
    public static Sentence? Run(ProgramCall call, string? user, TimeSpan longest, CancellationToken cancellation)
    {
        if (user?.Split(':') is [var name, .. var rest] && ProgramRun.Find(call.Arguments[0]) is { } program)
        {
            if ((rest is [var named] ? named : PrimaryGroup(name, longest, cancellation)) is not { } group)
                return $"there is no user {name} on this node";
            string[] asUser = ["setpriv", "--reuid", name, "--regid", group, "--init-groups"];
            call = call with { Arguments = [.. asUser, program, .. call.Arguments.Skip(1)] };
        }

        return ProgramRun.Run(call, longest, cancellation).Failure;
    }

    private static string? PrimaryGroup(string user, TimeSpan longest, CancellationToken cancellation)
    {
        if (PrimaryGroups.TryGetValue(user, out var group))
            return group;
        var end = ProgramRun.Run(new ProgramCall("id", "-g", "--", user), longest, cancellation);
        return end.Ok ? PrimaryGroups[user] = end.Output.Trim() : null;
    }
}
