using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Topology;

public sealed class SecretsTests
{
    [Theory]
    [InlineData("user=u,password=s3,vers=3.0", "user=u,password=***,vers=3.0")]
    [InlineData("pass=a,,b c,password2=d,ro", "pass=***,password2=***,ro")]
    [InlineData("username=u%s3,ro", "username=u%***,ro")]
    [InlineData("name=admin,secret=AQB/x==", "name=admin,secret=***")]
    [InlineData("password=\"a,b\",ro", "password=\"***\",ro")]
    [InlineData("credentials=/etc/smb,secretfile=/etc/ceph,password=", "credentials=/etc/smb,secretfile=/etc/ceph,password=")]
    public void Mount_options_keep_all_but_their_secrets(string options, string shown)
    {
        var disk = new FilesystemResource { Name = "share", Device = "//nas/a", Directory = "/srv", FsType = "cifs", Options = options };
        var ocf = Ocf("options", options) with { Type = "Filesystem" };
        Assert.Equal(shown, Hidden(disk).Options);
        Assert.Equal(shown, Hidden(ocf).Parameters["options"]);
        Assert.Equal(shown, Hidden(Hidden(disk)).Options);
    }

    [Theory]
    [InlineData("mysql|--password=a b|-u|root", "mysql|--password=***|-u|root")]
    [InlineData("vault|--token|s3|status", "vault|--token|***|status")]
    [InlineData("env|PGPASSWORD=s3|psql", "env|PGPASSWORD=***|psql")]
    [InlineData("sh|-c|PGPASSWORD='a b' psql --api-key s3 -l", "sh|-c|PGPASSWORD='***' psql --api-key *** -l")]
    [InlineData("curl|-H|Authorization: Bearer s3|-H|X-Api-Key: s4", "curl|-H|Authorization: ***|-H|X-Api-Key: ***")]
    [InlineData("curl|https://u:s@3@host:8/p?a=1&access_token=s4&b=2", "curl|https://u:***@host:8/p?a=1&access_token=***&b=2")]
    [InlineData("x|--no-password|db|--password-file|/f|bypass=1|http://[::1]:80/",
        "x|--no-password|db|--password-file|/f|bypass=1|http://[::1]:80/")]
    public void Commands_keep_all_but_their_secrets(string command, string shown)
    {
        var resource = new CommandResource { Name = "job", Start = command.Split('|'), Stop = ["/bin/true"] };
        Assert.Equal(shown.Split('|'), Hidden(resource).Start);
        Assert.Equal(shown.Split('|'), Hidden(Hidden(resource)).Start);
    }

    [Theory]
    [InlineData("hexadecimal_kg", "***")]
    [InlineData("hexadecimal-kg", "***")]
    [InlineData("apikey", "***")]
    [InlineData("api-key", "***")]
    [InlineData("bindpw", "***")]
    [InlineData("access_key", "***")]
    [InlineData("erlang_cookie", "***")]
    [InlineData("cookie_file", "x")]
    [InlineData("key", "x")]
    public void Parameters_are_hidden_by_their_name(string name, string shown) =>
        Assert.Equal(shown, Hidden(Ocf(name, "x")).Parameters[name]);

    [Fact]
    public void A_marked_parameter_is_hidden_on_both_sides_of_a_change()
    {
        var (open, marked) = (With(Ocf("licence", "old")), With(Ocf("licence", "new") with { SecretParameters = ["licence"] }));
        foreach (var changes in new[] { TopologyDiff.Compute(open, marked), TopologyDiff.Compute(marked, open) })
            Assert.Contains(new TopologyChange("/groups/g/resources/app/parameters/licence", "changed", "***", "***"), changes);
        Assert.DoesNotContain("\"old\"", CanonicalJson.Write(Secrets.Hide(open, marked)), StringComparison.Ordinal);
        Assert.DoesNotContain(TopologyRules.Check(marked), p => p.Severity == "error");
    }

    [Fact]
    public void A_misspelt_mark_is_an_error_and_an_empty_list_is_not_stored()
    {
        var problem = Assert.Single(TopologyRules.Check(With(Ocf("licence", "x") with { SecretParameters = ["license"] })),
            p => p.Severity == "error");
        Assert.Equal("/groups/0/resources/0/secretParameters/0", problem.Pointer);
        Assert.Equal(CanonicalJson.Write(With(Ocf("a", "x"))), CanonicalJson.Write(With(Ocf("a", "x") with { SecretParameters = [] })));
    }

    [Fact]
    public void An_event_loses_the_secret_in_its_text_and_in_its_arguments_but_keeps_names()
    {
        var happened = new NodeEvent
        {
            Sequence = 1,
            Order = 1,
            At = default,
            Kind = EventKind.GroupFailed,
            Data = new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["node"] = "web1",
                ["reason"] = Sentence.Text($"cannot be run: {"wrong password web1"}"),
            },
        };
        var clean = Redactor.Of(With(Ocf("password", "web1"))).Clean(happened);
        Assert.Equal(("web1", "cannot be run: wrong password ***"), (clean.Data["node"], clean.Data["reason"]));
        Assert.Equal(KeyedMessage.Verbatim, clean.KeyedData!["reason"]);
    }

    [Fact]
    public void The_output_of_a_failed_action_is_cleaned_in_a_report()
    {
        var at = DateTimeOffset.UnixEpoch;
        var failure = new ResourceReport
        {
            Resource = "r",
            Group = "g",
            State = GroupState.Stopped,
            Detail = "wrong hunter2",
            Since = at,
            At = at,
        };
        var report = new NodeReport { Node = "a", Incarnation = "1", Sequence = 1, At = at, AgentVersion = "" };
        report = report with { ResourceFailures = [failure] };
        Assert.Equal("wrong ***", Redactor.Of(With(Ocf("password", "hunter2"))).Clean(report).ResourceFailures![0].Detail);

        var changedTwice = Redactor.Of(With(Ocf("password", "hunter2"))).Then(With(Ocf("password", "second"))).Then(With(Ocf("a", "b")));
        Assert.Equal("*** ***", changedTwice.Clean("hunter2 second"));
    }

    [Fact]
    public void The_report_of_an_import_hides_a_password_in_mount_options()
    {
        var line = "a Filesystem:://nas/a::/srv::cifs::user=u,password=hunter2\n";
        var report = Importer.Read(new ImportRequest
        {
            Name = "c",
            Files = [new("haresources", Encoding.UTF8.GetBytes(line)), new("ha.cf", "node a b\nbcast eth1\n"u8.ToArray())],
        });
        Assert.Contains(report.Lines, l => l.Text.EndsWith("user=u,password=***", StringComparison.Ordinal));
        Assert.DoesNotContain(report.Lines, l => (l.Text + l.Message).Contains("hunter2", StringComparison.Ordinal));
    }

    private static OcfResource Ocf(string name, string value) => new()
    {
        Name = "app",
        Type = "Dummy",
        Parameters = new Dictionary<string, string>(StringComparer.Ordinal) { [name] = value },
    };

    private static ClusterTopology With(Resource resource) =>
        Samples.Pair with { Groups = [new Group { Name = "g", Resources = [resource] }, .. Samples.Pair.Groups] };

    private static T Hidden<T>(T resource)
        where T : Resource => (T)Secrets.Hide(With(resource)).Groups[0].Resources[0];
}
