using System.CommandLine;
using System.Globalization;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

internal static class AvailabilityCommand
{
    private const int MostNamed = 3;

    public static Command Build()
    {
        var group = new Option<string>("--group") { Description = "Only the VIPs of this group.", HelpName = "name" };
        var service = new Option<string>("--service") { Description = "Only this virtual service.", HelpName = "name" };
        var limit = Flags.Number("--limit", "outages", ClusterAvailability.MostOutages, "How many outages to list. Default: 20.");
        var month = MonthOption.Create();
        var command = new Command("availability", "Show what clients got in the last 30 days or a month, and why each outage began.")
        {
            Flags.ClusterArgument, group, service, month, limit,
        };
        return Session.Run(command, async session =>
        {
            var most = session.Args.GetValue(limit) ?? ClusterAvailability.UsualOutages;
            var range = session.Args.GetValue(month);
            var period = MonthOption.Query(range);
            var query = FormattableString.Invariant($"?limit={most}&group={Escaped(group)}&service={Escaped(service)}{period}");
            var cluster = await session.ClusterAsync();
            var answer = await session.Portal.GetAsync($"{cluster}/availability{query}");
            if (range is not null)
                CheckPeriod(CliJson.Read<ClusterAvailability>(answer), range);
            var reader = new IncidentReader(session.Portal, cluster, most, period);
            List<Incident> incidents = [];
            if (session.Printer.IsTable)
                incidents = await reader.ReadAsync([Escaped(group), Escaped(service)]);
            session.Printer.Print(answer, () => Lines(CliJson.Read<ClusterAvailability>(answer), incidents));

            string Escaped(Option<string> option) => Uri.EscapeDataString(session.Args.GetValue(option) ?? "");
        });
    }

    /// <summary>The portal shifts a period into the time that it keeps, and that must not pass for the month.</summary>
    private static void CheckPeriod(ClusterAvailability history, TimeRange month)
    {
        if (history.From < month.From || history.To > month.To)
            throw new CliException(ExitCode.Failed, "The portal has no record of that month. It keeps three years.");
    }

    private static IEnumerable<string> Lines(ClusterAvailability history, List<Incident> outages)
    {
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

    private static string Length(Incident one)
    {
        if (ShownDowntime.Of(one) is not { } downtime)
            return "unknown";
        return Wording.Downtime(downtime, Wording.Length(downtime.Ms) + (one.EndedAt is null ? " so far" : ""));
    }

    private static string Shorter(ShorterDowntime part) => $" ({part.Subject}: {Wording.Downtime(ShownDowntime.Of(part))})";

    private static string Affected(List<string> names) =>
        string.Join(',', names.Take(MostNamed)) + (names.Count > MostNamed ? $",+{names.Count - MostNamed}" : "");

    private static string?[] Row(Incident one) =>
    [
        Wording.Time(one.StartedAt),
        Length(one),
        Affected([.. one.Groups, .. one.Services]),
        Wording.Cause(one.Cause) + (one.Planned ? " (planned)" : "") + one.Change switch
        {
            { Revision: { } revision } change => $" (after revision {revision} by {change.By})",
            { } change => $" (after \"{change.Action} {change.Target}\" by {change.By})",
            null => "",
        } + string.Concat((one.Shorter ?? []).Take(MostNamed).Select(Shorter)),
    ];
}
