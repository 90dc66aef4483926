using System.Globalization;
using System.Net;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Simulation.Scenarios;

/// <summary>What must be so at a moment of a scenario.</summary>
internal static class Expectations
{
    private static readonly Vocabulary<Stage> Sentences = Known();

    public static bool Check(Stage stage, string line) => Sentences.Say(stage, line) is not null;

    private static Vocabulary<Stage> Known()
    {
        var known = new Vocabulary<Stage>();
        DatabaseSentences.AddExpectations(known);
        MemberEdits.AddExpectations(known);
        known.Add("coordinator {node}", (s, a) => Same(a[0], s.Report(a[0]).Membership.Coordinator));
        known.Add("quorum on {nodes...}", (s, a) => Quorum(s, a[0], quorate: true));
        known.Add("no quorum on {nodes...}", (s, a) => Quorum(s, a[0], quorate: false));
        known.Add("{group} waits for nothing", (s, a) => Same(null, s.Placement(a[0]).WaitingFor));
        known.Add("{group} waits for {word} {on}", (s, a) => Same($"{a[1]} {a[2]}", $"{s.Placement(a[0]).WaitingFor} {s.Placement(a[0]).WaitingOn}"));
        known.Add("{group} waits for {word}", (s, a) => Same(a[1], s.Placement(a[0]).WaitingFor));
        known.Add("orders for {group}: {orders...}", (s, a) => Same(a[1], TakeOrders(s, a[0])));
        known.Add("{group} is held up after {cause}", (s, a) => Same(a[1], s.Placement(a[0]).Cause));
        known.Add("the plan gives no cause for {group}", (s, a) => Same(null, s.Placement(a[0]).Cause));
        known.Add("what helps {group}: {remedies...}", (s, a) => Same(a[1], string.Join(", ", s.Placement(a[0]).Remedies.Select(Text))));
        known.Add("{node} is ruled out for {group}: {reason}", (s, a) => Same($"ruled-out {a[2]}", Verdict(s, a[0], a[1])));
        known.Add("{node} is not ruled out for {group}", (s, a) => Same("possible", Verdict(s, a[0], a[1]).Split(' ')[0]));
        known.Add("{node} is possible for {group}: {reason}", (s, a) => Same($"possible {a[2]}", Verdict(s, a[0], a[1])));
        known.Add("{node} is chosen for {group}: {reason}", (s, a) => Same($"chosen {a[2]}", Verdict(s, a[0], a[1])));
        known.Add("{group} failed {number} times on {node}", (s, a) => Same(a[1], s.Report(a[2]).Groups.First(g => g.Group == a[0]).FailCount.ToString(CultureInfo.InvariantCulture)));
        known.Add("everything runs where it can", (s, _) =>
        {
            Same(null, Expectation.Unmet(s.Cluster));
            s.Cluster.Voters.Settled();
        });
        known.Add("the pause has cost nothing more", (s, _) => s.Cluster.Pause!.Check());
        known.Add("attributes can be written", (s, _) => Same(null, s.Cluster.Attributes.Unavailable()));
        known.Add("all traffic goes where it is served", (s, _) => Same(null, s.Cluster.Delivery.Misdirected()));
        known.Add("the request of {node} is {outcome}", (s, a) => Same(a[1], s.Cluster.Attributes.OutcomeOn(a[0])));
        known.Add("writes are {acknowledged}", (s, a) =>
            Same(a[0], s.Cluster.Drbd!.SinceLastWrite < TimeSpan.FromSeconds(1) ? "acknowledged" : "frozen"));
        known.Add("{node} misses the writes since second {number}", (s, a) =>
            Same(a[1], s.Cluster[a[0]].Agent?.Replica?.Record.Data is { Lost: true } data ? $"{data.Since}" : null));
        known.Add("every group is served", (s, _) => Served(s, TimeSpan.Zero));
        known.Add("every group is served within {time...}", (s, a) => Served(s, Words.Time(a[0])));
        known.Add("nobody proposed or moved anything for {time...}", (s, a) => Still(s, Words.Time(a[0])));
        known.Add("nothing moved for {time...}", (s, a) => Quiet(s, Words.Time(a[0])));
        known.Add("{group} fails over by itself", (s, a) => Same(null, s.Placement(a[0]).Risk?.Reason));
        known.Add("{group} would not survive {nodes...}: {reason}", (s, a) =>
            Same($"{a[1]} {a[2]}", s.Placement(a[0]).Risk is { } risk ? $"{Nodes(risk.Nodes)} {risk.Reason}" : null));
        known.Add("the service {name} runs on {nodes...}", (s, a) => Same(a[1], Running(s, a[0])));
        known.Add("the service {name} runs nowhere", (s, a) => Same("", Running(s, a[0])));
        known.Add("{node} warns of {codes...}", (s, a) => Same(a[1], Warnings(s, a[0])));
        known.Add("{node} has no warning", (s, a) => Same("", Warnings(s, a[0])));
        AddChanges(known);
        known.Add("{node} is off", (s, a) => Same("off", s.Cluster[a[0]].Powered ? "on" : "off"));
        known.Add("{node} has power", (s, a) => Same("on", s.Cluster[a[0]].Powered ? "on" : "off"));
        known.Add("{number} live migrations", (s, a) => Same(a[0], s.Cluster.LiveMigrations.ToString(CultureInfo.InvariantCulture)));
        known.Add("{group} nowhere", (s, a) => Same("", Nodes(s.Runners(a[0]))));
        known.Add("{group} on {nodes...}", (s, a) => Same(a[1], Nodes(s.Runners(a[0]))));
        return known;
    }

    private static void AddChanges(Vocabulary<Stage> known)
    {
        known.Add("{address} has answered without a gap on {node}", (s, a) => Same("answers, opened once", Gaps(s, a[0], a[1])));
        known.Add("{address} answers on {nodes...}", (s, a) => Same(a[1], Answering(s, a[0])));
        known.Add("the cloud sends {group} to {node}", (s, a) => Same(a[1],
            string.Join(", ", s.Cluster.Machines.Where(m => m.Agent?.DrawsCloudTraffic(a[0]) == true).Select(m => m.Name))));
        known.Add("{address} answers nowhere", (s, a) => Same("", Answering(s, a[0])));
        known.Add("{resource} was never stopped on {node}", (s, a) =>
            Same(null, s.AgentOn(a[1])!.Report().ResourceTimes!.Single(time => time.Resource == a[0]).StopMs is null ? null : "stopped"));
        known.Add("{node} reports {group} as {state...}", (s, a) => Same(a[2], Text(s.Report(a[0]).Groups.First(g => g.Group == a[1]))));
        known.Add("{node} says: {warning...}", (s, a) => Same(a[1], string.Join(" ", s.Report(a[0]).Warnings)));
        known.Add("{node} serves nothing", (s, a) =>
            Same(null, s.Cluster[a[0]].Kernel.Open.Select(vip => $"{vip}").Concat(s.Cluster[a[0]].Kernel.Services).FirstOrDefault()));
        known.Add("the wait of {group} ends in {time...}", (s, a) => Same(a[1], $"{s.Placement(a[0]).WaitRemainingMs / 1_000} s"));
    }

    private static string Answering(Stage stage, string address) =>
        Nodes([.. stage.Cluster.Machines.Where(m => m.Kernel.Answers(IPAddress.Parse(address), m.Now)).Select(m => m.Name)]);

    private static string Gaps(Stage stage, string address, string node) => Answering(stage, address) != node ? "does not answer there"
        : stage.Cluster.Gates.OpeningsOf(IPAddress.Parse(address)) == 1 ? "answers, opened once" : "answers, but was closed";

    private static string Text(GroupReport group) => group.State.ToString().ToLowerInvariant()
        + (group.RunsUpTo is { } last ? $" up to {last}" : "")
        + (group.MissingVips is { } missing ? $" without {string.Join(", ", missing)}" : "")
        + (group.Failures is { } count ? $"; {group.FailedResource} failed {count} times: {group.Error}" : "");

    private static void Same(string? expected, string? actual)
    {
        if (expected != actual)
            throw new InvariantException($"it is \"{actual}\"");
    }

    /// <summary>Those since the last such expectation.</summary>
    private static string TakeOrders(Stage stage, string group)
    {
        var orders = string.Join(", ", stage.Cluster.Causes.Where(given => given.Group == group).Select(given => given.Order));
        stage.Cluster.Causes.RemoveAll(given => given.Group == group);
        return orders;
    }

    private static string Nodes(IReadOnlyList<string> nodes) => string.Join(", ", nodes);

    private static string Warnings(Stage stage, string node) =>
        string.Join(", ", stage.Report(node).Warnings.Select(warning => warning.Split(' ')[0]));

    private static string Running(Stage stage, string service) =>
        Nodes([.. stage.Cluster.Machines.Where(m => m.Kernel.Services.Contains("systemd " + service)).Select(m => m.Name)]);

    private static void Quorum(Stage stage, string nodes, bool quorate)
    {
        foreach (var node in Words.List(nodes))
            Same($"{node} {quorate}", $"{node} {stage.Report(node).Membership.Quorate}");
    }

    private static string Verdict(Stage stage, string node, string group)
    {
        var candidate = stage.Placement(group).Candidates.First(c => c.Node == node);
        return $"{candidate.Verdict} {candidate.Reason}";
    }

    private static string Text(RemedyReport remedy) =>
        string.Join(' ', new[] { remedy.Count?.ToString(CultureInfo.InvariantCulture), remedy.Action, remedy.Group, remedy.Node }.Where(word => word is not null));

    private static void Served(Stage stage, TimeSpan within)
    {
        for (var end = stage.Cluster.Elapsed + within; Expectation.Unserved(stage.Cluster) is { } group;)
        {
            if (stage.Cluster.Elapsed >= end)
                throw new InvariantException($"no client is served by {group}");
            stage.Run(TimeSpan.FromMilliseconds(100));
        }
    }

    private static void Still(Stage stage, TimeSpan time)
    {
        Quiet(stage, time);
        if (stage.Cluster.Elapsed - new TimeSpan(stage.Cluster.Views.LastTerm) < time)
            throw new InvariantException($"the term rose to {stage.Cluster.Views.HighestTerm} without a cause");
    }

    private static void Quiet(Stage stage, TimeSpan time)
    {
        var since = stage.Cluster.Elapsed - new TimeSpan(stage.Cluster.LastMove);
        if (since < time)
            throw new InvariantException($"something was started or stopped {since.TotalSeconds:0.0} s ago");
    }
}
