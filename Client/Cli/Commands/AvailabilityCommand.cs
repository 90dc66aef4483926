using System.CommandLine;
using System.Globalization;
using ClusterPortal.Client.Cli.Portal;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Cli.Commands;

internal static class AvailabilityCommand
{
    private const int MostNamed = 3;

    public static Command Build()
    {
        var group = new Option<string>("--group") { Description = "Only the VIPs of this group.", HelpName = "name" };
        var service = new Option<string>("--service") { Description = "Only this virtual service.", HelpName = "name" };
        var limit = Flags.Number("--limit", "outages", ClusterAvailability.MostOutages, "How many outages of each. Default: 20.");
        var command = new Command("availability", "Show what clients got in the last 30 days, and each outage with its cause.")
        {
            Session.ClusterArgument, group, service, limit,
        };
        return Session.Run(command, async session =>
        {
            var most = session.Args.GetValue(limit) ?? ClusterAvailability.UsualOutages;
            var query = FormattableString.Invariant($"?limit={most}&group={Escaped(group)}&service={Escaped(service)}");
            var answer = await session.Portal.GetAsync($"{await session.ClusterAsync()}/availability{query}");
            session.Printer.Print(answer, () => Lines(CliJson.Read<ClusterAvailability>(answer)));

            string Escaped(Option<string> option) => Uri.EscapeDataString(session.Args.GetValue(option) ?? "");
        });
    }

    private static IEnumerable<string> Lines(ClusterAvailability history)
    {
        // The services of a group share its outages.
        var outages = history.Items.SelectMany(item => item.Outages, (item, outage) => (item.Subject, Outage: outage))
            .GroupBy(one => one.Outage, one => one.Subject).OrderByDescending(alike => alike.Key.StartedAt).ToList();
        return
        [
            .. Table.Of(["KIND", "NAME", "AVAILABILITY", "SERVED", "DOWN", "UNVERIFIED", "OUTAGES", "PLANNED"],
                history.Items.Select(item => new[]
            {
                Wording.Of(item.SubjectKind), item.Subject, item.Percent?.ToString("0.###'%'", CultureInfo.InvariantCulture),
                Wording.Length(item.Total.ServedMs), Wording.Length(item.Total.OutageMs), Wording.Length(item.Total.UnverifiedMs),
                (item.OutageCount - item.PlannedCount).ToString(CultureInfo.InvariantCulture),
                item.PlannedCount.ToString(CultureInfo.InvariantCulture),
            })),
            "",
            .. outages.Count == 0 ? ["No outage was recorded."] : Table.Of(["START", "LENGTH", "AFFECTED", "CAUSE"], outages.Select(Row)),
        ];
    }

    private static string?[] Row(IGrouping<Outage, string> alike) =>
    [
        Wording.Time(alike.Key.StartedAt),
        $"{Wording.Length(alike.Key.DurationMs)}{(alike.Key.Ongoing ? " so far" : "")}, {Wording.Basis(alike.Key.Measured)}",
        string.Join(',', alike.Take(MostNamed)) + (alike.Count() - MostNamed is > 0 and var more ? $",+{more}" : ""),
        Wording.Cause(alike.Key.Cause) + (alike.Key.Planned ? " (planned)" : "") + alike.Key.Change switch
        {
            { Revision: { } revision } change => $" (after revision {revision} by {change.By})",
            { } change => $" (after \"{change.Action} {change.Target}\" by {change.By})",
            null => "",
        },
    ];
}
