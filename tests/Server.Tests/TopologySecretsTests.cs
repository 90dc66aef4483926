using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests;

public sealed class TopologySecretsTests
{
    private static readonly ClusterTopology Current = Samples.Topology("c") with
    {
        FenceDevices = [Device("one", "first"), Device("two", "second")],
        VirtualServices = [Samples.Topology("c").VirtualServices[0] with { Check = new HealthCheck { Type = CheckType.Negotiate, Service = "mysql", Login = "probe", Password = "third" } }],
    };

    [Fact]
    public void What_was_read_can_be_sent_back_and_keeps_its_secrets()
    {
        var read = Secrets.Hide(Current);
        Assert.DoesNotContain("second", CanonicalJson.Write(read), StringComparison.Ordinal);
        var (restored, problems) = TopologySecrets.Restore(read with { Description = "edited", FenceDevices = [read.FenceDevices[1]] }, Current);
        Assert.Empty(problems);
        Assert.Equal("second", restored.FenceDevices[0].Parameters["password"]);
        Assert.Equal("third", restored.VirtualServices[0].Check.Password);
        Assert.Equal("edited", restored.Description);
    }

    [Fact]
    public void A_new_secret_replaces_the_old_one_and_a_blot_for_nothing_is_refused()
    {
        var edited = Current with { FenceDevices = [Device("one", "new"), Device("three", TopologyDiff.Blot)] };
        Assert.Equal("/fenceDevices/1/parameters/password", Assert.Single(TopologySecrets.Restore(edited, Current).Problems).Pointer);
        Assert.Equal("new", TopologySecrets.Restore(Current with { FenceDevices = [Device("one", "new")] }, Current).Topology.FenceDevices[0].Parameters["password"]);
        Assert.Equal(3, TopologySecrets.Restore(Secrets.Hide(Current), current: null).Problems.Count);
    }

    [Theory]
    [InlineData("Host=db;Password=abc", "Host=db;Password=***;Timeout=5")]
    [InlineData("Authorization: Bearer abc", "Authorization://u:***@h")]
    public void An_edit_around_a_mask_neither_destroys_nor_reveals_the_secret(string stored, string sent)
    {
        var (restored, problems) = TopologySecrets.Restore(With(sent), With(stored));
        Assert.Equal("secret-missing", Assert.Single(problems).Code);
        Assert.DoesNotContain("abc", CanonicalJson.Write(restored), StringComparison.Ordinal);

        static ClusterTopology With(string argument) => Current with
        {
            Groups = [new Group { Name = "g", Resources = [new LsbResource { Name = "r", Script = "job", Arguments = [argument] }] }],
        };
    }

    [Fact]
    public void Reordered_hooks_keep_their_own_secrets()
    {
        var common = new string('x', 300);
        var stored = Hooks($"a {common}1 --token one", $"a {common}2 --token two", "b --token three", "b --token four");
        var hidden = Secrets.Hide(stored).Groups[0].Notify!;
        var (restored, problems) = TopologySecrets.Restore(With(hidden[2], hidden[1], hidden[3], hidden[0]), stored);
        Assert.Empty(problems);
        Assert.Equal(["three", "two", "four", "one"], restored.Groups[0].Notify!.Select(h => h.Command[^1]));
    }

    [Theory]
    [InlineData("a --token 1|b --token 2", "b --token ***", "b --token 2")]
    [InlineData("a --token 1", "c --token 3|a --token ***", "c --token 3|a --token 1")]
    [InlineData("a --token 1|b", "b|a -v --token ***", "b|a -v --token 1")]
    [InlineData("a --token 1|a --token 2", "a --token 2|a --token 1", "a --token 2|a --token 1")]
    [InlineData("a --token 1|b --token 2", "b -v --token ***|a -v --token ***", null)]
    [InlineData("a --token 1", "a --token ***|b --token ***", null)]
    [InlineData("a --token 1|a --token 2", "a --token ***", null)]
    [InlineData("a --token 1|a --token 2", "a --token ***|a --token 3", null)]
    public void A_hook_gets_a_stored_secret_only_if_no_other_could_be_meant(string stored, string sent, string? meant)
    {
        var (restored, problems) = TopologySecrets.Restore(Hooks(sent.Split('|')), Hooks(stored.Split('|')));
        Assert.Equal(meant ?? sent, string.Join('|', restored.Groups[0].Notify!.Select(h => string.Join(' ', h.Command))));
        Assert.Equal(meant is null ? ["secret-ambiguous"] : [], problems.Select(p => p.Code).Distinct(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("db --password abc", "db -p ***", 0)]
    [InlineData("db --password abc", "db -p***", 0)]
    [InlineData("db --password abc", "other --secret=***;x", 0)]
    [InlineData("echo ***|db --password abc", "echo ***|db -p ***", 1)]
    [InlineData("db", "db -p ***", 0)]
    public void A_mask_that_left_its_place_is_not_stored_as_asterisks(string stored, string sent, int hook)
    {
        var problem = Assert.Single(TopologySecrets.Restore(Hooks(sent.Split('|')), Hooks(stored.Split('|'))).Problems);
        Assert.Equal(("secret-missing", $"/groups/0/notify/{hook}/command"), (problem.Code, problem.Pointer));
    }

    [Fact]
    public void A_mask_is_not_stored_under_another_parameter_name_or_in_an_edited_webhook()
    {
        var device = Current.FenceDevices[0] with { Parameters = new Dictionary<string, string> { ["pin"] = TopologyDiff.Blot } };
        Assert.Equal("/fenceDevices/0/parameters/pin",
            Assert.Single(TopologySecrets.Restore(Current with { FenceDevices = [device] }, Current).Problems).Pointer);
        var (stored, sent) = (Webhooks("https://chat.example/abc"), Webhooks("https://chat.example/***#format=slack"));
        Assert.Equal("/alerts/webhooks/0", Assert.Single(TopologySecrets.Restore(sent, stored).Problems).Pointer);
    }

    [Fact]
    public void A_cluster_that_really_holds_asterisks_can_be_changed()
    {
        var stored = Hooks("echo *** a***b", "db --password ***", "db --token a***b") with
        {
            Alerts = Webhooks("https://a.example/***", "https://a.example/abc", "https://b.example/x/***").Alerts,
        };
        foreach (var sent in new[] { stored, Secrets.Hide(stored) })
        {
            var (restored, problems) = TopologySecrets.Restore(sent, stored);
            Assert.Empty(problems);
            Assert.Equal(CanonicalJson.Write(stored), CanonicalJson.Write(restored));
        }

        var edited = Hooks("logger -t x***y *** **** **");
        edited = edited with { Description = "*** live ***", Groups = [edited.Groups[0] with { Name = "renamed" }] };
        Assert.Empty(TopologySecrets.Restore(edited, stored).Problems);
    }

    private static ClusterTopology Webhooks(params string[] urls) => Current with { Alerts = new() { Webhooks = urls } };

    private static ClusterTopology Hooks(params string[] commands) =>
        With([.. commands.Select(c => new NotifyHook { On = NotifyEvent.Start, Command = c.Split(' ') })]);

    private static ClusterTopology With(params NotifyHook[] hooks) =>
        Samples.Topology("c") with { Groups = [Samples.Topology("c").Groups[0] with { Notify = hooks }] };

    private static FenceDevice Device(string name, string password) =>
        new() { Name = name, Agent = "fence_ipmilan", Nodes = ["lb1"], Parameters = new SortedDictionary<string, string>(StringComparer.Ordinal) { ["ip"] = "192.0.2.99", ["password"] = password } };
}
