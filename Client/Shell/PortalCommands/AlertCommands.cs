using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>The verbs of <c>alerts</c> that only a portal has: acknowledge, silence and end-silence.</summary>
internal static class AlertCommands
{
    private static readonly Option<string> Node = new("--node") { Description = "One node. Default: the cluster.", HelpName = "name" };

    public static Command[] All() => [Acknowledge(), Silence(), EndSilence()];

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

    private static void Print(Session session, JsonNode answer) => AlertVerbs.Print(session.Printer, answer);
}
