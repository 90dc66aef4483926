using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Tests;

/// <summary>A director reports a revision first, then the checks of a new service, and last its table.</summary>
public sealed class NewServiceVerdictTests
{
    private static readonly ClusterStatus Before = ClusterView.Judged(Samples.Healthy().Calm(), earlier: null);

    private static readonly ServiceReport Empty = new() { Name = "api", Protocol = "TCP", Local = Samples.Vip + ":81", Scheduler = "lc" };

    private static readonly DestinationReport Fallback = new() { Remote = "127.0.0.1:81", Forward = "Route", Weight = 1, Fallback = true };

    private static readonly CheckReport Unchecked = new() { Service = "api", RealServer = "192.168.2.252:81" };

    private static readonly CheckReport Passed = Unchecked with { State = CheckState.Up, Since = Samples.Now.AddMilliseconds(-400) };

    private static readonly Dictionary<string, ClusterStatus> Steps = new(StringComparer.Ordinal)
    {
        ["only the revision"] = Added([], []),
        ["no result"] = Added([Empty], [Unchecked]),
        ["a result, and the old table"] = Added([], [Passed]),
        ["a result, and an empty row"] = Added([Empty], [Passed]),
        ["only the fallback"] = Added([Empty with { Destinations = [Fallback] }], [Unchecked]),
    };

    private static readonly Dictionary<string, ClusterStatus> Faults = new(StringComparer.Ordinal)
    {
        ["a failed check"] = Added([Empty], [Passed with { State = CheckState.Down }]),
        ["a check that begins to fail"] = Added([Empty], [Passed with { State = CheckState.Failing }]),
        ["a server that has long been up"] = Added([Empty], [Passed with { Since = Samples.Now.AddMinutes(-1) }]),
        ["a refusal of the kernel"] = Added([Empty with { Refused = ["no such scheduler"] }], [Passed]),
        ["a row that another program has removed"] = Added([], []).WithAll(r => r with { Table = r.Table with { Drift = ["missing"] } }),
    };

    public static TheoryData<string> EachStep => [.. Steps.Keys];

    public static TheoryData<string> EachFault => [.. Faults.Keys];

    [Theory]
    [MemberData(nameof(EachStep))]
    public void A_service_that_is_being_added_is_no_outage_unless_that_lasts(string step)
    {
        var first = ClusterView.Judged(Steps[step], Before.Problems);
        Assert.Equal(("good", VerdictWord.Healthy), (first.Verdict!.Grade, first.Verdict.Word));
        Assert.True(ClusterView.Of(first).IsProvisional);

        var lasting = first.Problems!.Select(problem => problem with { Since = problem.Since.AddSeconds(-4) });
        Assert.Equal(VerdictWord.ServiceDead, ClusterView.Judged(Steps[step], [.. lasting]).Verdict!.Word);
    }

    [Theory]
    [MemberData(nameof(EachFault))]
    public void A_fault_is_an_outage_at_once_and_until_the_table_has_a_server(string fault)
    {
        var failed = ClusterView.Judged(Faults[fault], Before.Problems);
        Assert.Equal(VerdictWord.ServiceDead, failed.Verdict!.Word);
        Assert.Equal(VerdictWord.ServiceDead, ClusterView.Judged(Added([Empty], [Passed]), failed.Problems).Verdict!.Word);
    }

    private static ClusterStatus Added(ServiceReport[] rows, CheckReport[] checks)
    {
        var status = Samples.Healthy().Calm();
        var http = status.Topology.VirtualServices[0];
        var api = http with { Name = "api", Port = 81, RealServers = [http.RealServers[0]] };
        status = status with { Topology = status.Topology with { VirtualServices = [http, api] } };
        return status.With("lvs-master",
            r => r with { Table = r.Table with { Services = [.. r.Table.Services, .. rows] }, Checks = checks });
    }
}
