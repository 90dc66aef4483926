using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Server.Tests.Conditions.CheckedPair;

namespace ClusterPortal.Server.Tests.Conditions;

/// <summary>A condition that is a health check: its URL, its rules, its secrets, and what the nodes ask the VIP.</summary>
public sealed class CheckConditionTests
{
    private const string Password = "bind-password-1";

    private static readonly HealthCheck Dns = new() { Type = CheckType.Negotiate, Service = "dns" };
    private static readonly HealthCheck Ldap = Dns with { Service = "ldap", Login = "cn=check", Password = Password };

    [Theory]
    [InlineData("dns://127.0.0.1/router.lan", "dns", "127.0.0.1", 53, "router.lan")]
    [InlineData("DNS://localhost:5353/", "dns", "127.0.0.1", 5353, null)]
    [InlineData("dns://[::1]", "dns", "::1", 53, null)]
    [InlineData("ldap://127.0.0.1/o=My%20Firm,dc=net", "ldap", "127.0.0.1", 389, "o=My Firm,dc=net")]
    [InlineData("ftp://127.0.0.1:2121/up.txt", "ftp", "127.0.0.1", 2121, "up.txt")]
    [InlineData("nntp://127.0.0.1", "nntp", "127.0.0.1", 119, null)]
    [InlineData("submission://127.0.0.1", "submission", "127.0.0.1", 587, null)]
    [InlineData("sip://127.0.0.1", "sip", "127.0.0.1", 5060, null)]
    [InlineData("https://127.0.0.1/health?full=1", "https", "127.0.0.1", 443, "/health?full=1")]
    [InlineData("tcp://127.0.0.2:6379", null, "127.0.0.2", 6379, null)]
    public void A_URL_becomes_a_valid_condition_whose_check_also_asks_the_VIP(
        string url, string? service, string address, int port, string? request)
    {
        var topology = CanonicalJson.Read(CanonicalJson.Write(Checking(url)));

        var own = ConditionCheck.Of(topology.Groups[0].Conditions![0])!;
        var atVip = Assert.Single(ClientCheck.Of(topology, DefaultClientChecks.Add(topology).Groups[0]));

        Assert.Equal((service, address, port, request), (own.Check.Service, own.Address, own.Port, own.Check.Request));
        Assert.Equal((service, Vip, port, request), (atVip.Check.Service, atVip.Address, atVip.Port, atVip.Check.Request));
        Assert.Empty(ProblemsOfConditions(topology));
    }

    [Theory]
    [InlineData("")]
    [InlineData("/health")]
    [InlineData("tcp://127.0.0.1")]
    [InlineData("dns://router.lan")]
    [InlineData("dns://127.0.0.1:0")]
    [InlineData("dns://127.0.0.1/a?type=SOA")]
    [InlineData("smtp://127.0.0.1/path")]
    [InlineData("imap://user:word@127.0.0.1")]
    [InlineData("radius://127.0.0.1")]
    public void A_URL_that_needs_more_or_would_lose_a_part_is_refused(string url) => Assert.Null(CheckUrl.Parse(url));

    [Fact]
    public void HTTP_and_TCP_keep_their_short_forms()
    {
        Assert.Equal(new TcpCondition { Name = "check", Port = 53, Fall = 2 }, CheckUrl.Parse("tcp://127.0.0.1:53"));
        Assert.Equal(new HttpCondition { Name = "check", Request = "/health", Statuses = "200-399", Fall = 2 },
            CheckUrl.Parse("http://127.0.0.1/health"));
    }

    [Fact]
    public void Each_node_asks_its_own_address()
    {
        var conditions = CheckUrl.OnEachNode(CheckUrl.Parse("dns://192.0.2.11/a")!, [("lb1", "192.0.2.11"), ("lb2", "192.0.2.12")]);

        Assert.Equal(["lb1 192.0.2.11", "lb2 192.0.2.12"], conditions.Select(one => $"{one.Nodes[0]} {ConditionCheck.Of(one)!.Address}"));
    }

    [Fact]
    public void The_rules_of_a_health_check_apply_and_its_own_times_are_marked_as_unused()
    {
        Assert.Equal(["service error"], ProblemsOfConditions(Running(Dns with { Service = "gopher" })));
        Assert.Equal(["request error"], ProblemsOfConditions(Running(Dns with { Request = "a..b" })));
        Assert.Equal(["port error"], ProblemsOfConditions(Running(new())));
        Assert.Equal(["type error"], ProblemsOfConditions(Running(new() { Type = CheckType.On })));
        Assert.Equal(["timeoutMs warning", "failureCount warning"],
            ProblemsOfConditions(Running(Dns with { TimeoutMs = 100, FailureCount = 3 })));
    }

    [Fact]
    public void Its_password_is_hidden_redacted_and_kept_by_an_edit()
    {
        var stored = Running(Ldap);
        var shown = Secrets.Hide(stored);
        var edited = shown with { Groups = [shown.Groups[0] with { Conditions = [shown.Groups[0].Conditions![0] with { Fall = 3 }] }] };

        var (restored, problems) = TopologySecrets.Restore(edited, stored);

        Assert.DoesNotContain(Password, CanonicalJson.Write(shown), StringComparison.Ordinal);
        Assert.Equal("refused: ***", Redactor.Of(stored).Clean("refused: " + Password));
        Assert.Empty(problems);
        Assert.Equal(Password, Assert.IsType<CheckCondition>(restored.Groups[0].Conditions![0]).Check.Password);
    }

    [Fact]
    public void The_VIP_gets_no_login_no_command_and_no_question_that_is_meant_for_another_machine()
    {
        Assert.Equal(DefaultClientChecks.Connect with { Port = 389 }, AtVip(Ldap));
        Assert.Null(AtVip(Dns with { Service = "radius", Secret = Password }));
        Assert.Null(AtVip(new() { Type = CheckType.Command, Command = ["/bin/true"], Port = 80 }));
        Assert.Null(AtVip(Dns with { Address = "198.51.100.1" }));

        static HealthCheck? AtVip(HealthCheck check) => DefaultClientChecks.Add(Running(check)).Groups[0].ClientCheck;
    }

    private static ClusterTopology Running(HealthCheck check) => With(new CheckCondition { Name = "check", Check = check });

    private static IEnumerable<string> ProblemsOfConditions(ClusterTopology topology) => TopologyRules.Check(topology)
        .Where(problem => problem.Pointer.StartsWith("/groups/0/conditions", StringComparison.Ordinal))
        .Select(problem => $"{problem.Pointer.Split('/')[^1]} {problem.Severity}");
}
