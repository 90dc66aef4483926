using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>alerts, and its verbs test, acknowledge, silence and end-silence.</summary>
internal static class AlertCommands
{
    private const int MaxRecipientBytes = 8192;

    private static readonly Option<string> Node = new("--node") { Description = "One node. Default: the cluster.", HelpName = "name" };

    public static Command Build() => Session.Run(
        new Command("alerts", "Show open alerts, silences and deliveries; test, acknowledge or silence alerts.")
        {
            Test(), Acknowledge(), Silence(), EndSilence(),
        },
        async session => Print(session, await session.Portal.GetAsync(await session.ClusterAsync() + "/alerts")));

    private static Command Test()
    {
        var recipient = new Argument<string?>("recipient")
        {
            Description = "A mail address or webhook URL, which is not saved; - reads it from standard input. Default: all saved ones.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return Session.Run(new Command("test", "Send a test alert.") { recipient }, async session =>
        {
            if (session.Args.GetValue(recipient) is not { } to)
            {
                var sent = await TestAlert.SendAsync(session);
                session.Printer.Print(sent.Answer, () => [.. Lines(CliJson.Read<ClusterAlerts>(sent.Answer)), "", sent.Outcome]);
                return;
            }

            if (to == LocalFiles.StandardInput)
                to = LocalFiles.ReadValue(to, MaxRecipientBytes);
            var test = await PostAsync(session, "test-recipient", new() { ["recipient"] = to });
            if ((bool?)test["delivered"] != true)
                throw new CliException(ExitCode.Failed, $"The test to {test["recipient"]} failed: {test["error"]}");
            session.Printer.Print(test, () => [$"{test["recipient"]} accepted the test message."]);
        });
    }

    private static Command Acknowledge()
    {
        var alert = new Argument<string?>("alert")
        {
            Description = "Its kind and subject, such as node-lost:lb1. Default: all open alerts.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command("acknowledge", "Show the others that you have taken an alert on.") { alert, Flags.Reason };
        return Session.Run(command, async session => Print(session, await PostAsync(session, "acknowledge", new()
        {
            ["key"] = session.Args.GetValue(alert),
            ["note"] = session.Args.GetValue(Flags.Reason),
        })));
    }

    private static Command Silence()
    {
        var minutes = Flags.Number("--minutes", "minutes", AlertSilence.MostMinutes, "How long. Default: 60.");
        return Session.Run(new Command("silence", "Send no new alerts for a time.") { minutes, Node, Flags.Reason },
            async session => Print(session, await PostAsync(session, "silence", new()
            {
                ["minutes"] = session.Args.GetValue(minutes) ?? 60,
                ["node"] = session.Args.GetValue(Node),
                ["reason"] = session.Args.GetValue(Flags.Reason),
            })));
    }

    private static Command EndSilence() => Session.Run(new Command("end-silence", "End a silence early.") { Node },
        async session => Print(session, await PostAsync(session, "end-silence", new() { ["node"] = session.Args.GetValue(Node) })));

    private static async Task<JsonNode> PostAsync(Session session, string verb, JsonObject body) =>
        await session.Portal.PostAsync($"{await session.ClusterAsync()}/alerts/{verb}", body);

    private static void Print(Session session, JsonNode answer) =>
        session.Printer.Print(answer, () => Lines(CliJson.Read<ClusterAlerts>(answer)));

    private static IEnumerable<string> AcknowledgementLines(ClusterAlert alert)
    {
        if (alert.Acknowledgement is { } given)
            yield return $"{alert.Key} was acknowledged by {given.By} at {Wording.Time(given.At)}. {given.Note}".TrimEnd();
    }

    private static IEnumerable<string> Lines(ClusterAlerts alerts) =>
    [
        .. alerts.Silences.Select(s => $"{s.Node ?? "The cluster"} is silenced by {s.By} until {Wording.Time(s.Until)}. {s.Reason}".Trim()),
        .. alerts.Open.Count == 0 ? ["No open alerts."] : Table.Of(["ALERT", "SUBJECT", "SEVERITY", "STATE", "OPENED"],
            alerts.Open.Select(a => new[]
            {
                a.Kind, a.Subject, a.Data.GetValueOrDefault("severity"), a.Silenced ? "silenced" : "firing", Wording.Time(a.OpenedAt),
            })),
        .. alerts.Open.SelectMany(AcknowledgementLines),
        "",
        .. alerts.Deliveries.Count == 0 ? ["No alert has been sent yet."] : Table.Of(["RECIPIENT", "DELIVERY", "MESSAGE", "ERROR"],
            alerts.Deliveries.Select(d => new[] { d.Recipient, d.State, d.Summary, d.Error })),
    ];
}
