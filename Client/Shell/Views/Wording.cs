using System.Collections;
using System.Globalization;
using System.Resources;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Views;

/// <summary>The dashboard's English for the words of the contracts. What a newer portal adds is shown as it came.</summary>
internal static class Wording
{
    private static readonly ResourceManager Strings = new("Strings", typeof(Wording).Assembly);

    public static string Time(DateTimeOffset at) => at.ToLocalTime().ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);

    public static string Of<T>(T value) where T : struct, Enum =>
        value is OperationState.RolledBack ? "rolled-back" : value.ToString().ToLowerInvariant();

    public static string State(GroupReport group) => group.IsHeld() ? "held" : Of(group.State);

    /// <summary>The end of a line about the group; empty unless it is held.</summary>
    public static string HoldLeft(GroupReport group) => group.HoldRemainingMs is { } ms ? $" ({ms / 1_000} s left)" : "";

    public static string Title(Verdict verdict) => Find($"Verdict_{verdict.Word}_Title_{verdict.Data.GetValueOrDefault("variant")}")
        ?? Find($"Verdict_{verdict.Word}_Title_{verdict.Data.GetValueOrDefault("clients")}")
        ?? Find($"Verdict_{verdict.Word}_Title") ?? verdict.Word;

    public static string Title(MoveView move) =>
        Find(move.IsFailover ? "Headline_FailingOver" : "Headline_Moving")!.Replace("{node}", move.From, StringComparison.Ordinal);

    public static string Sentence(Verdict verdict) =>
        Opening(verdict)
        + (verdict.Data.TryGetValue("clients", out var clients)
            ? " " + Say(EvidenceFamily(verdict), verdict.Data.GetValueOrDefault("evidence", clients), verdict.Data) : "")
        + (verdict.Data.ContainsKey("held") ? " " + Say("VerdictHeld", variant: null, verdict.Data) : "")
        + (verdict.Data.ContainsKey("lastVoters") ? " " + Say("VerdictLastVoters", variant: null, verdict.Data) : "")
        + (verdict.Data.TryGetValue("previousRule", out var rule) ? " " + Say("PreviousRule", rule, verdict.Data) : "");

    /// <summary>A sentence about the cluster's state, after the words of the program whose failure has led to it.</summary>
    public static string CauseFirst(ClusterView view, string state)
    {
        if (QuotedCause.Of(view) is not { } cause)
            return state;
        return cause.Before(cause.RepeatsVerdict ? "" : state).ReplaceLineEndings(" ");
    }

    /// <summary>After the loss of a node, where the VIPs are now. It follows the verdict's sentence, and is empty for any other.</summary>
    public static string Survivors(ClusterView view)
    {
        const int mostNamed = 4;
        var held = view.Groups.SelectMany(group => group.Addresses).Where(vip => view.HoldersOf(vip).Any()).ToList();
        if (view.Verdict.Word != VerdictWord.NodeLost || view.LeadingMove is not null || held.Count is 0 or > mostNamed)
            return "";
        return string.Concat(held.Select(vip => $" {vip} is on {string.Join(", ", view.HoldersOf(vip))}."));
    }

    /// <summary>The URL that each failing condition asks. Its query is left out, because that may hold a secret.</summary>
    public static IEnumerable<string> FailingTargets(ClusterView view) =>
        from problem in view.Problems
        where problem.Code == ProblemCode.ConditionFailed
        from condition in view.Group(problem.Data["group"])?.Declared.Conditions ?? []
        let url = condition.Name == problem.Data["condition"] ? UrlOf(condition) : null
        where url is not null
        select $"{problem.Data["group"]} {condition.Name}: {url}";

    /// <summary>An answer to ping or ARP says nothing about the service.</summary>
    public static string Outcome(ClientOutcome one)
    {
        var isOnlyReachable = one is { State: ServedState.Served, Seen.Evidence: <= ServedEvidence.Ping };
        return $"{one.Seen.Service ?? one.Seen.Address} {(isOnlyReachable ? "reachable" : ServedView.Word(one.State))}: {one.Message}";
    }

    public static string Length(long ms)
    {
        var (key, number) = Lengths.Of(ms);
        return Find(key)!.Replace("{n}", number, StringComparison.Ordinal);
    }

    /// <param name="time">The figure, as it is to be written.</param>
    public static string Downtime(ShownDowntime downtime, string time) => downtime.Form switch
    {
        DowntimeForm.AtMost => $"at most {time}",
        DowntimeForm.AtLeast => $"at least {time}",
        DowntimeForm.Measured => $"{time}, measured",
        DowntimeForm.Estimated => $"{time}, estimated",
        DowntimeForm.Range => $"{downtime.LowEnd} to {time}",
        _ => time,
    };

    public static string Downtime(ShownDowntime downtime) => Downtime(downtime, Length(downtime.Ms));

    public static string Cause(OutageCause cause) =>
        cause.MoveCause is { } word ? $"{MoveCause(word)}: {cause.Message}" : cause.Message;

    public static string MoveCause(string word) => Find("Cause_" + word) ?? word;

    public static string Reason(string word) => Find("Reason_" + word) ?? word;

    public static string Warning(string warning) => warning.Split(' ', 2) is [var word, .. var rest] && Find("Warning_" + word) is { } text
        ? text.Replace("{what}", string.Concat(rest), StringComparison.Ordinal)
        : warning;

    /// <summary>The kinds of events for which this release has a sentence.</summary>
    public static HashSet<string> EventKinds() =>
        Strings.GetResourceSet(CultureInfo.InvariantCulture, createIfNotExists: true, tryParents: true)!.Cast<DictionaryEntry>()
            .Select(entry => $"{entry.Key}".Split('_'))
            .Where(key => key is ["Event", _, ..])
            .Select(key => key[1])
            .ToHashSet(StringComparer.Ordinal);

    public static string EventLine(ClusterEvent e) => $"{Time(e.At)}  {Of(e.Severity),-7}  {e.Node}  {e.Kind}  {Event(e)}";

    public static string Event(ClusterEvent happened)
    {
        var data = new Dictionary<string, string>(happened.Data, StringComparer.Ordinal);
        var variant = Words.IsWithout(happened.Kind, data) ? "without" : data.GetValueOrDefault("reason");
        Words.AddSeconds(happened.Kind, data);
        data.TryAdd("node", happened.Node);
        if (data.TryGetValue("reason", out var reason))
            data["reason"] = Reason(reason);
        if (data.TryGetValue("more", out var more) && data.TryGetValue("address", out var first))
            data["address"] = $"{first} (+{more})";
        return Say("Event_" + happened.Kind, variant, data);
    }

    private static string? UrlOf(NodeCondition condition)
    {
        if (condition is not PortCondition { Address: var address, Port: var port })
            return null;
        var host = FormattableString.Invariant($"{(address.Contains(':', StringComparison.Ordinal) ? $"[{address}]" : address)}:{port}");
        return condition is HttpCondition http ? $"{(http.Tls ? "https" : "http")}://{host}/{http.Request.TrimStart('/').Split('?')[0]}"
            : $"tcp://{host}";
    }

    /// <summary>Evidence that is weak for only some VIPs names them, because the others have better.</summary>
    private static string EvidenceFamily(Verdict verdict) => verdict.Data.ContainsKey("evidenceOf") ? "EvidenceOf" : "VerdictClients";

    /// <summary>A long list of VIPs would push their owner off the screen, so it becomes their number.</summary>
    private static string Opening(Verdict verdict)
    {
        const int mostNamed = 4;
        var data = new Dictionary<string, string>(verdict.Data, StringComparer.Ordinal);
        var vips = data.GetValueOrDefault("address", "").Split(", ").Length;
        if (verdict.Word == VerdictWord.Healthy && vips > 1)
        {
            data["variant"] = vips > mostNamed ? "several" : "listed";
            data["n"] = vips.ToString(CultureInfo.InvariantCulture);
        }

        var opening = Say("Verdict_" + verdict.Word, data.GetValueOrDefault("variant") ?? data.GetValueOrDefault("reason"), data);
        var endsInWarning = data.ContainsKey("warning") && char.IsLetterOrDigit(opening[^1]);
        return endsInWarning ? opening + "." : opening;
    }

    private static string Say(string key, string? variant, IReadOnlyDictionary<string, string> data) =>
        (Find($"{key}_{variant}") ?? Find(key)) is { } text
            ? Words.Fill(text, data.ToDictionary(d => d.Key, d => d.Key == "warning" ? Warning(d.Value) : d.Value, StringComparer.Ordinal))
            : string.Join(' ', data.Select(d => $"{d.Key}={d.Value}"));

    private static string? Find(string key) => Strings.GetString(key, CultureInfo.InvariantCulture);
}
