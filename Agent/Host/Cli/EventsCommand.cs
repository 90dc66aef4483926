using System.CommandLine;
using System.Text.Json;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>events</c>: those of the members that answer.</summary>
internal sealed class EventsCommand(ParseResult parsed, Printer printer)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly string _state = parsed.GetRequiredValue(Flags.StateDirectory);

    /// <summary>By node, because one that was away brings events that are older than those already shown.</summary>
    private readonly Dictionary<string, long> _newest = new(StringComparer.Ordinal);

    public async Task RunAsync(TimeProvider time)
    {
        var past = Unseen(Members.HistoryVerb).TakeLast(EventFlags.LimitOf(parsed)).ToList();
        if (!parsed.GetValue(EventFlags.Follow))
        {
            var document = JsonSerializer.SerializeToNode(past, ContractJson.Default.IReadOnlyListClusterEvent)!;
            printer.Print(document, () => past.Select(Wording.EventLine));
            SinceFlag.NoteIfCut(parsed, past.Count, EventFlags.LimitOf(parsed));
            return;
        }

        past.ForEach(Print);
        for (var isAway = false; ; await Task.Delay(Interval, time))
        {
            try
            {
                Unseen(Members.EventsVerb).ForEach(Print);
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

    private void Print(ClusterEvent e) =>
        printer.PrintNext(JsonSerializer.SerializeToNode(e, ContractJson.Default.ClusterEvent)!, () => [Wording.EventLine(e)]);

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
        Members.ThroughAgent(_state).WithEvents(ActionWatch.Look(_state, []).View.Status, verb).RecentEvents;

    private bool IsUnseen(ClusterEvent e) => e.Id > _newest.GetValueOrDefault(e.Node, long.MinValue);

    private bool IsWanted(ClusterEvent e) =>
        e.Severity >= Enum.Parse<EventSeverity>(parsed.GetValue(EventFlags.Severity) ?? "debug", ignoreCase: true)
        && e.At >= (parsed.GetValue(SinceFlag.Option) ?? e.At)
        && e.Node == (parsed.GetValue(EventFlags.Node) ?? e.Node)
        && e.Kind == (parsed.GetValue(EventFlags.Kind) ?? e.Kind);
}
