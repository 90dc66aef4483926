using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Live;

/// <summary>
/// The top of a cluster's pages: a move under way, or else the result of a failover, or else the verdict.
/// The words of a program that has failed come before each of them.
/// </summary>
/// <param name="Cause">What to repair first; null: nothing, or the cluster is still moving.</param>
/// <param name="Move">The finished move that is worth a sentence; null: none.</param>
public sealed record Headline(string Grade, string Title, string Text, RootCause? Cause, FailoverStory? Move)
{
    /// <summary>The nodes' reports of one change arrive within this time.</summary>
    public static readonly TimeSpan Settling = TimeSpan.FromSeconds(1.5);

    private static readonly TimeSpan Recent = TimeSpan.FromMinutes(10);

    /// <value>It is a warning so new that the next report may end it.</value>
    public bool MayPass { get; private init; }

    /// <value>The title already says where the group went.</value>
    public bool NamesMove { get; private init; }

    public static Headline Of(ClusterView view, DateTimeOffset now, IStringLocalizer words)
    {
        var headline = OfState(view, now, words);
        if (QuotedCause.Of(view) is { } quoted)
            headline = LedBy(quoted, headline, view, words);
        return AfterDrill(headline, view, words);
    }

    /// <summary>As the API has always worded the verdict. Its callers find the program's words in the problems.</summary>
    public static Headline WithoutQuotation(ClusterView view, DateTimeOffset now, IStringLocalizer words) =>
        AfterDrill(OfState(view, now, words), view, words);

    /// <summary>What the move cost. Empty beside an outage that goes on, where it would read as that outage's length.</summary>
    public string Downtime(IStringLocalizer words) => Move switch
    {
        _ when Grade == "bad" && !NamesMove => "",
        { ClientGapMs: { } measured } => words.Say("Move_Gap", ("time", words.Downtime(measured))),
        { DowntimeMs: not null } => words.Say("Move_Downtime", ("time", words.Downtime(Move))),
        _ => "",
    };

    private static Headline AfterDrill(Headline headline, ClusterView view, IStringLocalizer words) =>
        headline with { Text = $"{Drill(view, words)} {headline.Text}".TrimStart() };

    /// <summary>A failing resource or check takes the cluster through restarts, moves and outages. The title stays meanwhile.</summary>
    private static string? TitleOf(ClusterProblem root, IStringLocalizer words) => root.Code switch
    {
        ProblemCode.GroupFailed => words.Say("Headline_ResourceFails", ("what", root.Data.GetValueOrDefault("resource", root.Subject))),
        ProblemCode.ConditionFailed => words.Say("Headline_ConditionFails", ("what", root.Data["condition"])),
        _ => null,
    };

    private static Headline LedBy(QuotedCause cause, Headline state, ClusterView view, IStringLocalizer words)
    {
        var consequence = cause.RepeatsVerdict ? Clients(view, words) : state.Text;
        var text = ServerNames.Of(view.Status.Topology).AddTo(Phrasebook.Tell(cause.Before(consequence)));
        return state with { Title = TitleOf(cause.Problem, words) ?? state.Title, Text = text };
    }

    /// <summary>A drill that was started on a node has no name.</summary>
    private static string Drill(ClusterView view, IStringLocalizer words)
    {
        if (view.DrillAt(view.Status.At) is { } name)
            return words.Say("Headline_Drill", ("name", words.Word("DrillName", name)));
        return view.Problems.Any(problem => problem.Code == NodeWarning.Drill) ? words.Say("Headline_NodeDrill") : "";
    }

    private static Headline OfState(ClusterView view, DateTimeOffset now, IStringLocalizer words)
    {
        if (view.LeadingMove is { } move)
            return Moving(view, move, words);
        var (verdict, cause) = (view.Verdict, view.LeadingCause);
        if (IsInstalling(view))
            return new(verdict.Grade, words.Say("Headline_Installed", verdict.Data), words.Say("Headline_StartsItself"), cause, null);

        // In a pause of the network the VIPs wait for their owners, so their absence is no failover.
        var last = NetworkSilence.IsTotal(view) ? null : LastMove(view.Status.Failovers);
        if (last is not null && IsResult(view, last, cause) && !IsBefore(view, last, cause))
        {
            var why = words.Say("Headline_" + cause!.Problem.Code, ("node", last.From));
            var title = words.Say("Headline_FailedOver", ("node", last.To));
            return new(verdict.Grade, title, $"{why} {Clients(view, words)}", cause, last) { NamesMove = true };
        }

        var fact = HeadlineFacts.Of(view, words);
        if (verdict.Grade == "good" && LosesRequests(view))
            return new("warn", words.Say("Headline_Failing"), $"{fact} {words.Say("Headline_NoCause")}", null, null) { MayPass = true };
        if (cause?.Problem.Code == ProblemCode.AgentAway && LosesRequests(view))
        {
            // An owner that has lost its power looks like this until its lease ends, so the remedy for its agent would mislead.
            var title = words.Say("Headline_Silent", ("node", cause.Problem.Subject));
            return new(verdict.Grade, title, words.Say("Headline_ProbeWaits"), Cause: null, Move: null);
        }

        var isRelated = last is { Finished: false } || (now - last?.StartedAt < Recent && !IsBefore(view, last!, cause));
        return new(verdict.Grade, words.Title(verdict), $"{fact} {Clients(view, words)}".TrimEnd(), cause, isRelated ? last : null)
        {
            // These two also appear while a node rejoins, and are then dated from its absence.
            MayPass = verdict.Grade == "warn" && (now - cause?.Problem.Since < Settling
                || cause?.Problem.Code is ProblemCode.AgentAway or ProblemCode.ServersUnreachable),
        };
    }

    private static bool IsInstalling(ClusterView view) =>
        view.Verdict.Word == VerdictWord.WaitingForAgents && view.Problems.Any(problem => problem.Code == ProblemCode.WaitingForAgents);

    /// <summary>Of groups that moved together, the one that fared worst, as in the incident and the alert.</summary>
    private static FailoverStory? LastMove(IReadOnlyList<FailoverStory> moves) => moves is [{ Cause: not OrderCause.FirstStart } newest, ..]
        ? moves.Where(move => move.Id == newest.Id).MaxBy(move => (!move.Finished, move.DowntimeMs))
        : null;

    /// <summary>A move that ended before the problem began would read as its cause.</summary>
    private static bool IsBefore(ClusterView view, FailoverStory move, RootCause? cause) => cause is not null
        && (cause.Problem.Since - view.OnPortalClock(move.To, move.StartedAt) - Settling).TotalMilliseconds
            > Math.Max(move.DowntimeMs ?? 0, view.Status.Topology.Timing.DeadtimeMs);

    private static Headline Moving(ClusterView view, MoveView move, IStringLocalizer words)
    {
        var what = view.Moves.Count > 1 ? words.Say("Headline_Groups", ("n", view.Moves.Count))
            : view.Group(move.Group)!.Addresses.FirstOrDefault() ?? move.Group;
        var text = words.Say(move.To is null || view.Moves.Count > 1 ? "Headline_Leaves" : "Headline_Goes",
            ("cause", move.IsFailover ? words.Word("Cause", move.Cause) : words.Say("Headline_Planned")),
            ("what", what), ("node", move.To));
        var (grade, title) = move.IsFailover ? ("bad", "Headline_FailingOver") : ("busy", "Headline_Moving");
        var clients = words.Say(view.Levels.Now(move.Group) == ServiceLevel.Down ? "Headline_NoAnswer" : "Headline_MayWait");
        return new(grade, words.Say(title, ("node", move.From)), $"{text} {clients}", Cause: null, Move: null);
    }

    /// <summary>The group has left a node that is still missing, and nothing worse has happened.</summary>
    private static bool IsResult(ClusterView view, FailoverStory last, RootCause? cause) =>
        MoveView.IsFault(last.Cause) && last.To is not null && last.To != last.From && view.OwnerOf(last.Group) == last.To
        && cause is { Problem: { Code: ProblemCode.NodeLost or ProblemCode.NodePartitioned } lost } && lost.Subject == last.From
        && !ProblemWords.IsPlannedAbsence(lost)
        && !view.Problems.Any(IsGrave) && !view.Verdict.Data.ContainsKey("previousRule") && !view.Verdict.Data.ContainsKey("ipvs");

    private static bool LosesRequests(ClusterView view) => view.Gaps.Select(gap => gap.Group).Distinct(StringComparer.Ordinal)
        .Any(name => view.Group(name)!.IsWanted && view.Levels.Now(name) <= ServiceLevel.Partial);

    private static bool IsGrave(ClusterProblem problem) =>
        problem is { Severity: ProblemSeverity.Critical, Code: not ProblemCode.NodePartitioned } or { Code: ProblemCode.PartlyServed };

    /// <summary>Empty where the verdict itself says what clients get, or nobody can know.</summary>
    private static string Clients(ClusterView view, IStringLocalizer words)
    {
        var hasNoTests = view.IsObserved && !view.Reports.Any(Watching.HasWatch);
        if (view.Verdict.Grade == "unknown" || hasNoTests || view.Verdict.Data.ContainsKey("ipvs")
            || (view.Problems.Any(IsGrave) && !view.Verdict.Data.ContainsKey("clients")))
            return "";
        if (LosesRequests(view))
            return words.Say("Headline_ProbeWaits");
        if (view.Problems.Any(problem => problem.Code == ProblemCode.ServerLost))
            return words.Say("Headline_SomeFail");

        // Beside a fault, a list of untested VIPs would bury the news.
        var isUnverifiedFault = view.Verdict.Grade != "good" && view.Evidence.ContainsKey("unverified");
        return isUnverifiedFault ? words.Say("Headline_Unverified") : words.Clients(view.Evidence);
    }
}
