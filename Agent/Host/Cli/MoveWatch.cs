using System.Text.Json;
using ClusterPortal.Agent.Core.Progress;
using ClusterPortal.Agent.Host.Control;
using ClusterPortal.Agent.Host.Errors;
using ClusterPortal.Agent.Host.Relay;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>Follows a move or a standby through the local agent, by the same rules as the portal.</summary>
internal sealed class MoveWatch(string state, string node, ClusterView before, TimeProvider time, TextWriter output, TextWriter notes)
{
    /// <summary>Then a member is no longer asked, because each question occupies the agent's control socket for seconds.</summary>
    private const int MostMisses = 4;

    private static readonly TimeSpan LongestAbsence = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan QuietFor = TimeSpan.FromSeconds(5);

    private readonly List<string> _silent = [];

    /// <summary>Null: the running agent is older than this command, is slow or has no topology. The request must still reach it.</summary>
    public static MoveWatch? Before(string state, TimeProvider time, TextWriter output, TextWriter notes)
    {
        try
        {
            var (view, node) = Look(state, []);
            return new(state, node, view, time, output, notes);
        }
        catch (AgentException)
        {
            return null;
        }
    }

    /// <summary>A script that worked must go on working, so only a person at a terminal gets the time to change their mind.</summary>
    public async Task WarnOfStandbyAsync(CancellationToken cancellation)
    {
        var stops = (before.ReportOf(node)?.Copies ?? []).Select(copy => Commits.WouldStop(before, copy.Resource, other => other != node))
            .OfType<Sentence>().ToList();
        foreach (var stop in stops)
            await notes.WriteLineAsync($"Warning: {stop} online undoes this.");
        if (stops is [] || Console.IsInputRedirected)
            return;
        await notes.WriteLineAsync("Press Ctrl-C within 10 s to cancel.");
        await Task.Delay(TimeSpan.FromSeconds(10), time, cancellation);
    }

    /// <exception cref="AgentException">A group does not stop here, or does not serve on the node that got it.</exception>
    public async Task StandbyAsync(CancellationToken cancellation)
    {
        foreach (var group in Busy(before, unmanaged: true))
            await notes.WriteLineAsync($"{group} is unmanaged, so it still runs on {node}.");
        if (Busy(before, unmanaged: false) is not [_, ..] groups)
            return;
        await FollowAsync(new(before, groups) { Leaving = node }, groups,
            now => Busy(now, unmanaged: false) is [var group, ..] ? $"{group} still runs on {node}" : null, cancellation);
    }

    /// <param name="target">Null: the pin ends, so the group may fail back.</param>
    /// <exception cref="AgentException">The group does not serve there.</exception>
    public Task MoveAsync(string group, string? target, CancellationToken cancellation) => before.Group(group) switch
    {
        not { IsWanted: true, Declared.OnEveryMember: false } => Task.CompletedTask,
        _ when target is not null => FollowAsync(new(before, [group]) { Destination = (group, target) }, [group], _ => null, cancellation),
        { PinnedTo: not null, Owners.Count: > 0 } => FollowAsync(new(before, [group]), [group],
            now => now.Group(group)?.PinnedTo is { } pin ? $"{group} is still pinned to {pin}" : null, cancellation),
        _ => Task.CompletedTask,
    };

    public static (ClusterView View, string Node) Look(string state, List<string> skipped)
    {
        var answer = ControlClient.Ask(state, new("snapshot") { Peers = skipped });
        var (topology, own, peers) = JsonSerializer.Deserialize(answer.Text!, RelayJson.Default.MemberReports)!;
        return (ProblemText.View(CanonicalJson.ReadStored(topology), own, new(peers, [])), own.Node);
    }

    private static string? FailedStop(ClusterView now, List<string> groups) => groups.SelectMany(name => now.Group(name)?.Reports ?? [])
        .Where(on => on.Report.State == GroupState.Blocked)
        .Select(on => $"{on.Report.Group} failed to stop on {on.Node}: {on.Report.Error}").FirstOrDefault();

    private List<string> Busy(ClusterView view, bool unmanaged) => [.. (view.ReportOf(node)?.Groups ?? [])
        .Where(g => !g.State.IsIdle() && unmanaged == view.Group(g.Group) is { Declared.Unmanaged: true }).Select(g => g.Group)];

    /// <param name="first">What has to happen before the groups' new places count; null: nothing any more.</param>
    private async Task FollowAsync(Relocation move, List<string> groups, Func<ClusterView, string?> first, CancellationToken cancellation)
    {
        string? shown = null;
        for (var began = time.GetTimestamp(); ; await Task.Delay(Pause, time, cancellation))
        {
            var now = await LookAtAllAsync(cancellation);
            if ((move.Failure(now.Status)?.ToString() ?? FailedStop(now, groups)) is { } failure)
                throw new AgentException(failure);
            var isBlind = !before.HasQuorum || _silent.Contains(now.ReportOf(node)?.Membership.Coordinator ?? "");
            if ((first(now) ?? (isBlind ? null : move.WaitsFor(now.Status)?.ToString())) is not { } wait)
            {
                Conclude(move, now, groups, isBlind);
                return;
            }

            if (time.GetElapsedTime(began) > move.Within)
                throw new AgentException($"After {move.Within.TotalSeconds:0} s, {wait.TrimEnd('.')}. The request stays in force.");
            if (time.GetElapsedTime(began) > QuietFor && wait != shown)
                await notes.WriteLineAsync($"Waiting: {shown = wait}");
        }
    }

    /// <summary>One lost answer must not pass for a result, nor a restart of the local agent for a failure.</summary>
    private async Task<ClusterView> LookAtAllAsync(CancellationToken cancellation)
    {
        for (var (began, misses) = (time.GetTimestamp(), 0); ; await Task.Delay(Pause, time, cancellation))
        {
            try
            {
                var view = Look(state, _silent).View;
                var missing = view.Members.Where(name => view.IsSeenByPeers(name) && !view.IsReporting(name) && !_silent.Contains(name))
                    .ToList();
                if (missing.Count > 0 && ++misses < MostMisses)
                    continue;
                _silent.AddRange(missing);
                return view;
            }
            catch (AgentException e) when (e.ExitCode == ExitCodes.NotRunning && time.GetElapsedTime(began) < LongestAbsence)
            {
                misses = 0;
            }
        }
    }

    private void Conclude(Relocation move, ClusterView now, List<string> groups, bool isBlind)
    {
        if (isBlind)
        {
            notes.WriteLine("The result is unknown, because no coordinator with quorum answers. Run status on the other nodes.");
            return;
        }

        foreach (var group in groups.Select(now.Group).OfType<GroupView>())
        {
            if (group.Owners.Count > 0)
                output.WriteLine($"{group.Name} runs on {string.Join(", ", group.Owners)}.");
            else if (group.Plan?.Target is { } target)
                notes.WriteLine($"{group.Name} goes to {target}, which does not answer. Run status there.");
        }

        foreach (var finding in move.Findings(now.Status))
            notes.WriteLine(finding);
    }
}
