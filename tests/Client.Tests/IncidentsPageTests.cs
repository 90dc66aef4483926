using Bunit;
using ClusterPortal.Client.Model.History;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests;

public sealed class IncidentsPageTests : Circuit
{
    [Fact]
    public void Short_gaps_do_not_bury_a_failover()
    {
        Portal.MoreIncidents.AddRange(Enumerable.Repeat(Gap(130), 25));
        Portal.MoreIncidents.Add(Gap(130) with { EndedAt = null });
        var page = Open();
        Assert.Equal(12, Rows(page).Count);
        Assert.Matches("(?s)ongoing.*312 ms, measured.*after revision 2 by ada.*12 min, estimated", string.Concat(Rows(page)));

        Press(page, "Show 25 shorter gaps");
        Press(page, "Older");
        Assert.Equal(17, Rows(page).Count);
        Press(page, "Failovers");
        Assert.Equal(10, Rows(page).Count);
        Press(page, "Planned");
        Assert.Contains("Failback", Assert.Single(Rows(page)), StringComparison.Ordinal);
    }

    [Fact]
    public void An_incident_shows_each_downtime_and_what_its_revision_did()
    {
        var shared = Gap(26_000) with { Shorter = [new("http", 3_000, Measured: true, DowntimeBound: null)] };
        Portal.MoreIncidents.Add(shared with { Change = new(Samples.Now, "ada", 12, null, null) });

        Assert.Matches("(?s)revision 12 by ada.*raise web1.*Undo.*26.s, estimated.*http: 3.s, measured", Rows(Open())[0]);
    }

    [Theory]
    [InlineData("incidents")]
    [InlineData("revisions")]
    [InlineData("events")]
    public void The_history_names_real_servers_but_leaves_a_users_text_alone(string section)
    {
        const string server = "192.168.2.250:80";
        var drained = Sentence.Text($"{"http"}/{server} is drained");
        Portal.MoreIncidents.Add(Gap(5_000) with { Cause = new(ProblemCode.ServerDown, drained) });
        Portal.LaterRevisions.Add(new(14, Samples.Now, "ada", KeyedText.OrVerbatim("patch " + server), "d", 1));
        Portal.LaterRevisions.Add(new(13, Samples.Now, "ada", drained, "c", 1));
        Portal.History.Add(Samples.Event(400, "lvs-backup", EventKind.CheckFailed, EventSeverity.Warning, ("server", server)));

        var text = Visit(section).Markup;

        Assert.Contains($"lvs-master ({server})", text, StringComparison.Ordinal);
        Assert.DoesNotContain("patch lvs-master", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("192.168.2.250:8080")]
    [InlineData("http://192.168.2.250:80/health")]
    [InlineData("lvs-master (192.168.2.250:80)")]
    public void Another_port_a_URL_and_a_named_server_get_no_name(string text) =>
        Assert.Equal(text, ServerNames.Of(Samples.Topology()).AddTo(text));

    [Fact]
    public void The_range_selects_the_bars_and_the_incidents_and_one_VIP_has_one_row()
    {
        var page = Open();
        Assert.Equal(30, Assert.Single(page.FindAll("#availability .bars")).ChildElementCount);

        Press(page, "Choose dates");
        page.Find("[aria-label='First day']").Change("2026-11-18");
        page.Find("[aria-label='Last day']").Change("2026-11-18");

        Assert.Equal(24, page.Find("#availability .bars").ChildElementCount);
        Assert.Contains("2026-11-18", Assert.Single(Rows(page)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("First day", "")]
    [InlineData("First day", "0001-01-01")]
    [InlineData("Last day", "9999-12-31")]
    [InlineData("Last day", "2026-11-01")]
    public void A_range_that_is_not_kept_or_ends_before_it_begins_is_explained(string field, string day)
    {
        var page = Open();
        Press(page, "Choose dates");
        page.Find($"[aria-label='{field}']").Change(day);
        Assert.Contains("from 2023-10-18 to 2026-11-21", page.Find("p[role=alert]").TextContent, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1_000_000_000, 1, 0, "99.999 %")]
    [InlineData(0, 2_000, 0, "0 %")]
    [InlineData(0, 2_000, 3_600_000, "–")]
    [InlineData(0, 0, 0, "–")]
    public void A_percentage_hides_no_outage_and_needs_a_test(long served, long down, long unverified, string shown) =>
        Assert.Equal(shown, new AvailabilityRow(SubjectKind.Service, "http", [new(served, down, unverified)]).Percent);

    [Fact]
    public void Days_begin_at_the_readers_midnight()
    {
        var days = new HistoryRange(RangeChoice.Week, DisplayZone.Of(name: null, offsetMinutes: 12 * 60)).Periods(Samples.Now);
        Assert.Equal(7, days.Count);
        Assert.Equal(new(new(2026, 11, 21, 12, 0, 0, TimeSpan.Zero), Samples.Now), days[^1]);
    }

    [Fact]
    public void A_new_snapshot_reads_the_history_only_if_its_failover_is_new()
    {
        var page = Open();
        page.Render();
        Assert.Equal(1, Portal.HistoryReads);
        Portal.Push(Portal.Status with { Failovers = [Samples.Story() with { Id = 4711 }] });
        page.WaitForAssertion(() => Assert.Equal(2, Portal.HistoryReads));
    }

    [Fact]
    public void An_admin_undoes_the_revision_that_an_incident_names()
    {
        Portal.MoreIncidents.Add(Gap(5_000) with { Change = new(Samples.Now, "ada", 12, null, null) });
        var page = Open();
        page.FindAll("#incidents tbody button").First(button => button.TextContent.Trim() == "Undo this change…").Click();
        page.Find("dialog button.primary").Click();
        Assert.StartsWith("stage rollback web-pair 11 ", Assert.Single(Portal.Calls), StringComparison.Ordinal);

        Portal.User = new("viewer", Roles.Viewer);
        Assert.Empty(Open().FindAll("#incidents tbody button"));
    }

    [Fact]
    public void The_undo_of_a_weight_keeps_a_service_that_was_added_later()
    {
        var start = Samples.Topology();
        var http = start.VirtualServices[0];
        var heavier = http with { RealServers = [http.RealServers[0] with { Weight = 5 }, .. http.RealServers.Skip(1)] };
        var api = http with { Name = "api", Port = 81 };
        Portal.Earlier[11] = start;
        Portal.Earlier[12] = start with { VirtualServices = [heavier] };
        Portal.Document = new(CanonicalJson.WriteIndented(start with { VirtualServices = [heavier, api] }), "\"13\"", 13);
        Portal.Status = Portal.Status with { Cluster = Portal.Status.Cluster with { Revision = 13 } };
        Portal.MoreIncidents.Add(Gap(5_000) with { Change = new(Samples.Now, "ada", 12, null, null) });
        var page = Open();

        page.FindAll("#incidents tbody button")[0].Click();
        page.Find("dialog button.primary").Click();

        var expected = CanonicalJson.WriteIndented(start with { VirtualServices = [http, api] });
        Assert.Equal($"apply web-pair \"13\" Undo revision 12 {expected}", Portal.Calls[^1]);
    }

    [Fact]
    public void The_portals_own_rollback_cannot_be_undone()
    {
        Portal.MoreIncidents.Add(Gap(5_000) with { Change = new(Samples.Now, "portal", 12, null, null) });

        var row = Assert.Single(Rows(Open()), text => text.Contains("after revision 12 by portal", StringComparison.Ordinal));

        Assert.DoesNotContain("Undo", row, StringComparison.Ordinal);
    }

    [Fact]
    public void A_bound_and_the_stop_between_two_causes_are_Chinese_too()
    {
        Use("zh-Hans");
        var cause = new OutageCause(OutageCause.Probe, Sentence.Text($"{Sentence.Verbatim("one")}. {Sentence.Verbatim("two")}"));
        Portal.MoreIncidents.Add(Gap(5_000) with { Cause = cause, DowntimeBound = DowntimeBounds.AtMost });

        Assert.Matches("(?s)one。two.*至多 5", string.Concat(Rows(Open())));
    }

    [Fact]
    public void An_action_can_be_undone_until_another_follows_on_its_node()
    {
        var standby = new ClusterOperation
        {
            Id = Guid.NewGuid(),
            Kind = OperationKind.Standby,
            Subject = "web2",
            By = "ada",
            StartedAt = Samples.Now.AddSeconds(-5),
            State = OperationState.Done,
        };
        Portal.User = new("operator", Roles.Operator);
        Portal.MoreIncidents.Add(Gap(5_000) with { Change = new(standby.StartedAt, "ada", null, standby.Kind, "web2") });
        Portal.Status = Portal.Status with { Operations = [standby] };
        Assert.Matches("online.* web2", Open().Find("#incidents tbody button").GetAttribute("title"));

        var online = standby with { Id = Guid.NewGuid(), Kind = OperationKind.Online, StartedAt = Samples.Now };
        Portal.Status = Portal.Status with { Operations = [online, standby] };
        Assert.Empty(Open().FindAll("#incidents tbody button"));
    }

    [Fact]
    public void The_export_has_all_pages_up_to_its_limit_and_says_so()
    {
        Portal.MoreIncidents.AddRange(Enumerable.Repeat(Gap(2_000), HistoryExport.MostRows));
        var page = Open();
        Assert.Equal(HistoryExport.MostRows + 1, Export(page, "#incidents").Length);
        Assert.Contains("The file ends after", page.Find("#incidents header").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void The_exports_follow_the_filter_and_the_language()
    {
        Use("zh-Hans");
        var page = Open();
        Press(page, "计划内");
        Assert.Contains(",5,False,True,\"回切\",", Assert.Single(Export(page, "#incidents").Skip(1)), StringComparison.Ordinal);
        Assert.Equal("\"service\",\"http\",2026-11-20T00:00:00.000+00:00,2026-11-21T00:00:00.000+00:00,86397900,2100,0,99.997"
            + ",2026-11-20 00:00:00,2026-11-21 00:00:00",
            Export(page, "#availability")[^2]);
    }

    [Fact]
    public void A_spreadsheet_gets_the_times_on_the_readers_clock_without_an_offset()
    {
        var zone = DisplayZone.Of("Asia/Shanghai", offsetMinutes: 480);
        var open = Gap(2_000) with { EndedAt = null };

        var lines = HistoryExport.Incidents([Gap(2_000), open], new TextBook<Strings>(), zone).Split("\r\n");

        Assert.EndsWith("\"started_local\",\"ended_local\"", lines[0], StringComparison.Ordinal);
        Assert.Matches(@"^2026-11-21T22:03:46.000\+08:00,.*,2026-11-21 22:03:46,2026-11-21 22:03:48$", lines[1]);
        Assert.EndsWith(",2026-11-21 22:03:46,", lines[2], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("=1+1", "'=1+1")]
    [InlineData("+1", "'+1")]
    [InlineData("-1", "'-1")]
    [InlineData(" \t@SUM(A1)", " \t'@SUM(A1)")]
    [InlineData("＝1", "'＝1")]
    [InlineData("a;=1\n=2", "a;'=1\n'=2")]
    [InlineData("007", "'007")]
    [InlineData("web-1, \"主\"\r\n节点", "web-1, \"\"主\"\"\r\n节点")]
    public void Text_stays_text_in_a_spreadsheet(string text, string quoted) =>
        Assert.Equal($"\uFEFF\"{quoted}\",1.5,\r\n", Csv.Write([[text, 1.5, null]]));

    private static Incident Gap(int ms) =>
        new(Samples.Now.AddMilliseconds(-ms), new(OutageCause.Probe, "No answer.")) { EndedAt = Samples.Now, DowntimeMs = ms };

    private static List<string> Rows(IRenderedComponent<IncidentsPage> page) =>
        [.. page.FindAll("#incidents tbody tr").Select(row => row.TextContent)];

    private static void Press(IRenderedComponent<IncidentsPage> page, string text) =>
        page.FindAll("button").Single(button => button.TextContent.Trim() == text).Click();

    private string[] Export(IRenderedComponent<IncidentsPage> page, string card)
    {
        page.Find(card + " button[aria-label$=CSV]").Click();
        var text = (string)JSInterop.Invocations["clusterPortal.save"][^1].Arguments[1]!;
        return text.Split("\r\n", StringSplitOptions.RemoveEmptyEntries);
    }

    private IRenderedComponent<IncidentsPage> Open() => Render<IncidentsPage>(p => p.Add(page => page.Cluster, "web-pair"));
}
