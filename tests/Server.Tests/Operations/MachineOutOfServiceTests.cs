using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Server.Tests.Operations.Farm;

namespace ClusterPortal.Server.Tests.Operations;

/// <summary>What out-of-service and in-service do to a real server without an agent, and when they and undrain are over.</summary>
public sealed class MachineOutOfServiceTests
{
    private const string Out = OperationKind.OutOfService;
    private const string In = OperationKind.InService;

    private static readonly ClusterTopology Whole = Farm.Topology;
    private static readonly ClusterTopology Left = ServiceEdits.Drain(Whole, App17Ports.Select((server, i) => $"s{i + 1}/{server}"));

    [Theory]
    [InlineData("app17")]
    [InlineData(App17)]
    [InlineData(App17 + ":8003")]
    public void It_leaves_all_its_services_in_one_revision_that_has_no_new_field(string name)
    {
        var plan = Plan(Out, name, Status(Whole));

        Assert.Equal("app17", plan.Subject);
        Assert.Equal(CanonicalJson.Write(Left), CanonicalJson.Write(plan.Change!(Whole)));
    }

    [Fact]
    public void It_can_be_switched_off_when_no_service_has_a_connection_to_it()
    {
        var plan = Plan(Out, "app17", Status(Whole));
        var busy = Status(Left).With("lb1", report => WithConnection(report, "s4"));

        Assert.Equal($"s1/{App17}:8001 still gets new connections", Wait(plan, Status(Whole) with { Topology = Left }));
        Assert.Equal($"s4/{App17}:8004: one connection is still open", Wait(plan, busy));
        Assert.IsType<ActionStep.Done>(plan.Next(Status(Left)));
        Assert.Equal("app17 can be switched off.", $"{plan.Findings(Status(Left)).Last()}");
        Assert.IsType<ActionStep.Withdrawn>(plan.Next(Status(Whole)));
    }

    [Fact]
    public void A_director_that_has_lost_the_portal_may_still_use_it()
    {
        var unheard = (Status(Whole) with { Topology = Left }).WithNode("lb1", node => node with { Connected = false });

        Assert.Equal("lb1 is not reporting", Wait(Plan(Out, "app17", Status(Whole)), unheard));
    }

    [Fact]
    public void Every_director_of_an_active_active_group_counts()
    {
        IpResource vip = new() { Name = "address", Address = "192.0.2.100", Routed = true, OnEveryMember = true };
        Group group = new() { Name = "vip", Resources = [vip, new DirectorResource { Name = "table", OnEveryMember = true }] };
        ClusterStatus Tables(ClusterTopology declared, ClusterTopology onSecond) => Status(declared with { Groups = [group] })
            .With("lb2", _ => Directing(Pictures.Report(Whole, "lb2", "lb2"), onSecond, [], Pictures.Now));

        Assert.Equal($"s1/{App17}:8001 still gets new connections", Wait(Plan(Out, "app17", Tables(Whole, Whole)), Tables(Left, Whole)));
        Assert.Equal($"s1/{App17}:8001 gets no connections yet", Wait(Plan(In, "app17", Tables(Whole, Left)), Tables(Whole, Left)));
    }

    [Fact]
    public void It_stays_drained_until_a_check_from_after_the_request_has_passed()
    {
        var plan = Plan(In, "app17", Status(Left));
        var oldPass = Status(Left).With("lb1", report => report with { At = report.At.AddSeconds(1) });

        Assert.Null(plan.Change);
        Assert.Equal($"s1/{App17}:8001 stays drained until its next check passes", Wait(plan, Status(Left)));
        Assert.Equal($"s1/{App17}:8001 stays drained until its next check passes", Wait(plan, oldPass));
        Assert.Equal($"s5/{App17}:8005 stays drained while its check fails: http 503", Wait(plan, Status(Left, [App17Ports[4]], 2)));
        Assert.IsType<ActionStep.Done>(plan.Next(Status(Left, second: 3)));
    }

    [Fact]
    public void Its_return_is_over_when_the_director_uses_it_in_all_services()
    {
        var undrain = Plan(In, "app17", Status(Left)).Afterwards(Status(Left), false)!;

        Assert.Equal(CanonicalJson.Write(Whole), CanonicalJson.Write(undrain.Change!(Left)));
        Assert.Equal($"s5/{App17}:8005 gets no connections yet", Wait(undrain, Status(Whole, [App17Ports[4]])));
        Assert.IsType<ActionStep.Done>(undrain.Next(Status(Whole)));
        Assert.Equal("app17 gets connections of s1, s2, s3, s4, s5 again.", $"{undrain.Findings(Status(Whole)).Last()}");
    }

    [Fact]
    public void A_return_that_still_waits_is_cancelled_by_a_later_out_of_service()
    {
        static ClusterOperation Running(string kind) =>
            new() { Id = Guid.NewGuid(), Kind = kind, Subject = "app17", By = "li", StartedAt = Pictures.Now };

        var next = Plan(In, "app17", Status(Left)).Next(Status(Left, second: 1) with { Operations = [Running(Out), Running(In)] });

        Assert.IsType<ActionStep.Withdrawn>(next);
    }

    [Fact]
    public void Undrain_waits_until_the_server_gets_connections_and_says_so()
    {
        var plan = new ActionPlanner(new(OperationKind.Undrain, Service: "s1", RealServer: App17Ports[0]), Status(Left)).Plan().Value!;
        var weightless = Whole.WithServers("s1", new RealServer { Address = App17, Weight = 0 });

        Assert.Equal($"s1/{App17}:8001 gets no connections yet", Wait(plan, Status(Whole, App17Ports)));
        Assert.IsType<ActionStep.Done>(plan.Next(Status(Whole)));
        Assert.Equal($"{App17}:8001 gets connections of s1 again.", $"{plan.Findings(Status(Whole)).Last()}");
        Assert.IsType<ActionStep.Done>(plan.Next(Status(weightless)));
        Assert.Contains("gets no connections: its weight is 0", $"{plan.Unmet(Status(weightless))}", StringComparison.Ordinal);
        Assert.IsType<ActionStep.Withdrawn>(plan.Next(Status(Left)));
    }

    [Fact]
    public void The_plan_says_that_an_earlier_drain_will_end_too()
    {
        var plan = Plan(Out, "app17", Status(ServiceEdits.Drain(Whole, $"s2/{App17Ports[1]}")));

        Assert.Equal("app17 is drained in s2 already. Its return ends that drain too.", $"{plan.Note}");
    }

    [Fact]
    public void A_server_on_a_node_stands_for_that_node()
    {
        var topology = Whole.WithServers("s1", new RealServer { Name = "shop", Address = "192.0.2.21" });

        Assert.NotNull(ServiceEdits.RecordOf(Plan(Out, "shop", Status(topology)).WholeChange!(topology), "web1"));
        Assert.Equal("web1", Plan(In, "192.0.2.21", Status(topology)).Subject);
    }

    [Theory]
    [InlineData("app19")]
    [InlineData("198.51.25617")]
    public void An_unknown_name_is_answered_with_the_known_ones(string name) => Assert.Equal(
        $"Cluster \"farm\" has no node or real server \"{name}\". It has: lb1, lb2, web1, web2, app17, app18.",
        Answer(Out, name, Status(Whole)).Error?.Message);

    [Fact]
    public void A_name_with_two_addresses_is_refused_and_neither_alone_is_safe_to_switch_off()
    {
        var topology = Whole.WithServers("s5", new RealServer { Name = "app17", Address = "2001:db8::17" });
        var plan = Plan(Out, App17, Status(topology));

        Assert.Equal($"Real servers at several addresses are called \"app17\": {App17}, 2001:db8::17. Give the address instead.",
            Answer(Out, "app17", Status(topology)).Error?.Message);
        Assert.StartsWith($"{App17} gets no connections, but 2001:db8::17 has the same name",
            $"{plan.Unmet(Status(plan.Change!(topology)))}", StringComparison.Ordinal);
    }

    [Fact]
    public void Neither_a_file_nor_a_rollback_returns_it_and_an_edit_that_does_is_warned_of()
    {
        var file = new AppliedFile(Whole, SparseJson.Write(Whole), Stamp: null);

        Assert.Equal(CanonicalJson.Write(Left), CanonicalJson.Write(file.ApplyTo(Left)));
        Assert.Equal(CanonicalJson.Write(Left), CanonicalJson.Write(RollbackTarget.Of(Whole, Left with { Description = "new" }, Left)));
        Assert.StartsWith("This change returns app17", Assert.Single(AppliedFile.Returned(Whole, Left)).Message, StringComparison.Ordinal);
    }

    private static Answer<ActionPlan> Answer(string kind, string name, ClusterStatus status) =>
        new ActionPlanner(ActionInput.Of(new(kind, name), status.Topology).Request, status).Plan();

    private static ActionPlan Plan(string kind, string name, ClusterStatus status)
    {
        var answer = Answer(kind, name, status);
        Assert.Null(answer.Error?.Message);
        return answer.Value!;
    }

    private static string Wait(ActionPlan plan, ClusterStatus now) => $"{Assert.IsType<ActionStep.Waiting>(plan.Next(now)).For}";

    private static NodeReport WithConnection(NodeReport report, string service)
    {
        ServiceReport Busy(ServiceReport row) =>
            row with { Destinations = [row.Destinations[0] with { ActiveConnections = 1 }, .. row.Destinations.Skip(1)] };
        var rows = report.Table.Services.Select(row => row.Name == service ? Busy(row) : row);
        return report with { Table = report.Table with { Services = [.. rows] } };
    }
}
