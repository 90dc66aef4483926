using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The events of the members that answer. Each is handed out once.</summary>
internal sealed class MemberEvents(string state, EventFilter filter)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>By node, because one that was away brings events that are older than those already shown.</summary>
    private readonly Dictionary<string, long> _newest = new(StringComparer.Ordinal);

    /// <summary>Oldest first.</summary>
    public List<ClusterEvent> Past() => [.. Unseen(Members.HistoryVerb).TakeLast(filter.Limit)];

    public async Task FollowAsync(Action<ClusterEvent> take, TimeProvider time)
    {
        Past().ForEach(take);
        for (var isAway = false; ; await Task.Delay(Interval, time))
        {
            try
            {
                Unseen(Members.EventsVerb).ForEach(take);
                isAway = false;
            }
            catch (AgentException e) when (e.ExitCode == ExitCodes.NotRunning)
            {
                if (!isAway)
                    Terminal.Note("The agent does not answer. Trying again every second.");
                isAway = true;
            }
        }
    }

    /// <summary>Oldest first.</summary>
    private List<ClusterEvent> Unseen(string verb)
    {
        var events = Read(verb);
        var mayHaveGap = events.GroupBy(e => e.Node, StringComparer.Ordinal).Any(ofNode => ofNode.All(IsUnseen));
        if (mayHaveGap && verb != Members.HistoryVerb)
            events = Read(Members.HistoryVerb);
        var unseen = events.Where(IsUnseen).Reverse().ToList();
        unseen.ForEach(e => _newest[e.Node] = e.Id);
        return unseen.FindAll(IsWanted);
    }

    private IReadOnlyList<ClusterEvent> Read(string verb) =>
        Members.ThroughAgent(state).WithEvents(ActionWatch.Look(state, []).View.Status, verb).RecentEvents;

    private bool IsUnseen(ClusterEvent e) => e.Id > _newest.GetValueOrDefault(e.Node, long.MinValue);

    private bool IsWanted(ClusterEvent e) =>
        e.Severity >= Enum.Parse<EventSeverity>(filter.Severity ?? "debug", ignoreCase: true)
        && e.At >= (filter.Since ?? e.At)
        && e.Node == (filter.Node ?? e.Node)
        && e.Kind == (filter.Kind ?? e.Kind);
}
