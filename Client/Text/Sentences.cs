using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Text;

/// <summary>Events, verdicts and failovers as sentences.</summary>
public static class Sentences
{
    /// <summary>After this, a group that still has no destination is no longer said to be moving.</summary>
    private static readonly TimeSpan LongestMove = TimeSpan.FromSeconds(15);

    public static string Event(this IStringLocalizer localizer, ClusterEvent e) => localizer.Event(e.Node, e.Kind, e.Data);

    public static string Event(this IStringLocalizer localizer, string node, string kind, IReadOnlyDictionary<string, string> particulars)
    {
        var data = new Dictionary<string, string>(StringComparer.Ordinal) { ["node"] = node };
        foreach (var (name, value) in particulars)
            data[name] = Particular(localizer, name, value);
        if (data.TryGetValue("more", out var more) && data.TryGetValue("address", out var first))
            data["address"] = $"{first} (+{more})";
        Words.AddSeconds(kind, data);
        var key = "Event_" + kind;
        if (Words.IsWithout(kind, particulars))
            key += "_without";
        else if (particulars.GetValueOrDefault("reason") is { } reason && localizer[$"{key}_{reason}"] is { ResourceNotFound: false })
            key += "_" + reason;
        var sentence = localizer[key];
        return sentence.ResourceNotFound
            ? localizer.Say("Event_Unknown", ("kind", kind), ("data", string.Join(", ", particulars.Select(d => $"{d.Key}={d.Value}"))))
            : Words.Fill(sentence.Value, data);
    }

    public static string Title(this IStringLocalizer localizer, Verdict verdict)
    {
        foreach (var detail in (string[])["variant", "clients"])
        {
            if (localizer[$"Verdict_{verdict.Word}_Title_{verdict.Data.GetValueOrDefault(detail)}"] is { ResourceNotFound: false } title)
                return title.Value;
        }

        return localizer.Say($"Verdict_{verdict.Word}_Title", verdict.Data);
    }

    public static string Sentence(this IStringLocalizer localizer, Verdict verdict)
    {
        var variant = verdict.Data.GetValueOrDefault("variant") ?? verdict.Data.GetValueOrDefault("reason");
        var key = variant is null ? "Verdict_" + verdict.Word : $"Verdict_{verdict.Word}_{variant}";
        var sentence = verdict.Data.TryGetValue("warning", out var warning)
            ? localizer.Say(key, ("nodes", verdict.Data["nodes"]), ("warning", localizer.Warning(warning)))
            : localizer.Say(key, verdict.Data);
        if (warning is not null && char.IsLetterOrDigit(sentence[^1]))
            sentence = localizer.Say("VerdictEnded", ("sentence", sentence));
        sentence = $"{sentence} {localizer.Clients(verdict.Data)}".TrimEnd();
        if (verdict.Data.ContainsKey("held"))
            sentence = $"{sentence} {localizer.Say("VerdictHeld", verdict.Data)}";
        if (verdict.Data.ContainsKey("lastVoters"))
            sentence = $"{sentence} {localizer.Say("VerdictLastVoters", verdict.Data)}";
        return verdict.Data.TryGetValue("previousRule", out var rule)
            ? $"{sentence} {localizer.Say("PreviousRule_" + rule, verdict.Data)}"
            : sentence;
    }

    /// <summary>What the tests show; empty if there is nothing to test.</summary>
    public static string Clients(this IStringLocalizer localizer, IReadOnlyDictionary<string, string> evidence)
    {
        if (!evidence.TryGetValue("clients", out var clients))
            return "";

        // The command lines say "It" for the VIP, and scripts wait for those words. A page names the subject.
        var family = evidence.ContainsKey("evidenceOf") ? "EvidenceOf_" : "Evidence_";
        var key = evidence.TryGetValue("evidence", out var kind) ? family + kind : "VerdictClients_" + clients;
        return localizer.Say(key, evidence);
    }

    /// <summary>What moved, from where to where.</summary>
    public static string Move(
        this IStringLocalizer localizer, FailoverStory story, DateTimeOffset now, IEnumerable<ClusterProblem> problems)
    {
        var isStuck = problems.Any(p => p.Code == ProblemCode.NoQuorum || (p.Subject == story.Group
            && (p.Code == ProblemCode.GroupBlocked || p.Data.GetValueOrDefault("waiting") == WaitReasons.NoCandidate)));
        var what = story.Addresses.Count is > 0 and <= 16 ? string.Join(", ", story.Addresses) : story.Group;
        var key = (story.Finished, story.From, story.To) switch
        {
            (false, _, _) when isStuck => "Move_Stalled",
            (false, _, null) when now - story.StartedAt > LongestMove => "Move_Stalled",
            (false, _, _) => "Move_Running",
            (_, null, not null) => "Move_Came",
            (_, { } from, { } to) when from == to => "Move_Came",
            (_, not null, null) => "Move_Went",
            _ => "Move_Done",
        };
        var tookMs = key is "Move_Done" or "Move_Came" ? story.Phases.LastOrDefault(phase => phase.Phase == "take-over")?.AtMs : null;
        var at = story.StartedAt.AddMilliseconds(tookMs ?? 0);
        return localizer.Say(key, ("what", what), ("from", story.From), ("to", story.To), ("ago", localizer.Ago(at, now)));
    }

    /// <summary>What an operation does, as a heading.</summary>
    public static string Operation(this IStringLocalizer localizer, ClusterOperation operation) =>
        localizer[$"Operation_{operation.Kind}"] is { ResourceNotFound: false } ? localizer.Say("Operation_" + operation.Kind, ("subject", operation.Kind == OperationKind.Drill ? localizer.Word("DrillName", operation.Subject) : operation.Subject), ("revision", operation.Revision)) : $"{operation.Kind} {operation.Subject}";

    /// <summary>An agent's warning: a word, and after a blank what it is about.</summary>
    public static string Warning(this IStringLocalizer localizer, string warning)
    {
        var parts = warning.Split(' ', 2);
        var sentence = localizer["Warning_" + parts[0]];
        if (sentence.ResourceNotFound)
            return warning;
        // The message of a warning covers all of its text, the first word included.
        var what = parts.Length == 1 ? "" : Phrasebook.Tell(warning).Split(' ', 2)[^1];
        return localizer.Say("Warning_" + parts[0], ("what", what));
    }

    private static string Particular(IStringLocalizer localizer, string name, string value)
    {
        if (name == "reason")
            return Phrasebook.Tell(localizer.Word("Reason", value));
        if (name == "waiting")
            return localizer.Word("Waiting", value);
        if (name == "warning")
            return localizer.Warning(value);
        if (name == "verb")
            return localizer.Word("Verb", value);
        return name.EndsWith("Ms", StringComparison.Ordinal) && double.TryParse(value, CultureInfo.InvariantCulture, out var ms)
            ? ms.ToString(ms < 1_000 ? "0.#" : "0", CultureInfo.InvariantCulture)
            : Phrasebook.Tell(value);
    }
}
