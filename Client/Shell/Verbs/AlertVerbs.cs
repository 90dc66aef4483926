using System.CommandLine;
using System.Diagnostics;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary><c>alerts</c> and <c>alerts test</c>.</summary>
internal sealed class AlertVerbs(ParseResult args, IAlertBackEnd alerts, CancellationToken cancel)
{
    public const string Name = "alerts";
    public const string NoRecipient = "the cluster has no recipient. Add one with: clusterportal add webhook URL";

    private const int MaxRecipientBytes = 8192;

    /// <summary>A portal waits 30 s for a mail server.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(35);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private static readonly Argument<string?> Recipient = new("recipient")
    {
        Description = "A mail address or webhook URL, which is not saved; - reads it from standard input. Default: all saved ones.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Printer _printer = new(args.GetRequiredValue(Flags.Output));

    public static Command List() => new(Name, "Show open alerts, silences and deliveries; test, acknowledge or silence alerts.");

    public static Command Test() => new("test", "Send a test alert.") { Recipient };

    public static void Print(Printer printer, JsonNode answer) => printer.Print(answer, () => Lines(answer));

    public async Task ListAsync() => Print(_printer, await alerts.ReadAsync());

    public async Task TestAsync()
    {
        if (args.GetValue(Recipient) is not { } to)
        {
            await TestSavedAsync();
            return;
        }

        var test = await alerts.TestAsync(to == LocalFiles.StandardInput ? LocalFiles.ReadValue(to, MaxRecipientBytes) : to);
        if ((bool?)test["delivered"] != true)
            throw new CliException(ExitCode.Failed, $"The test to {test["recipient"]} failed: {test["error"]}");
        _printer.Print(test, () => [$"{test["recipient"]} accepted the test message."]);
    }

    private static IEnumerable<string> Lines(JsonNode answer) => AlertView.Lines(CliJson.Read<ClusterAlerts>(answer));

    private static bool IsUntried(AlertDelivery delivery) => delivery is { State: AlertDelivery.Pending, Error: null };

    private static IReadOnlyList<AlertDelivery> Deliveries(JsonNode answer) => CliJson.Read<ClusterAlerts>(answer).Deliveries;

    /// <summary>The test is only queued, so this follows it up to its first result.</summary>
    private async Task TestSavedAsync()
    {
        var recipients = await alerts.CountRecipientsAsync();
        if (recipients == 0)
            throw new CliException(ExitCode.Failed, "No test was sent, because " + NoRecipient);
        var answer = await alerts.QueueTestAsync();
        var tests = Deliveries(answer).Take(recipients).ToList();
        var waiting = Stopwatch.StartNew();
        while (tests.Exists(IsUntried) && waiting.Elapsed < Patience)
        {
            await Task.Delay(Interval, cancel);
            answer = await alerts.ReadAsync();
            var latest = Deliveries(answer).ToDictionary(delivery => delivery.Id);
            tests = tests.ConvertAll(test => latest.GetValueOrDefault(test.Id, test));
        }

        var missed = tests.FindAll(test => test.State != AlertDelivery.Delivered);
        if (missed.Count > 0)
        {
            Print(_printer, answer);
            var names = string.Join(", ", missed.Select(test => $"{test.Recipient} ({test.Error ?? "still queued"})"));
            throw new CliException(ExitCode.Failed, $"The test message has NOT reached {names}.");
        }

        var outcome = tests.Count < recipients
            ? $"{tests.Count} of {recipients} recipients accepted the test message. The portal does not list the other deliveries."
            : "Every recipient accepted the test message.";
        _printer.Print(answer, () => [.. Lines(answer), "", outcome]);
    }
}
