using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Tests.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.CutOver;

/// <summary>The preflight's comparison, with agents that send their files but know no rehearsal, as those of 0.4.0.</summary>
public sealed class FilePreflightTests
{
    private const string Path = "/etc/keepalived/keepalived.conf";
    private const string Servers = "servers.tcp-192.0.2.100-3306";

    private const string OfA = """
        vrrp_script check {
            script "/bin/check 192.0.2.11"
            weight -20
        }
        vrrp_instance web {
            interface eth0
            virtual_router_id 51
            priority 110
            nopreempt
            virtual_ipaddress {
                192.0.2.100/24
            }
            track_script {
                check
            }
            notify_backup "/bin/follow b"
        }
        virtual_server 192.0.2.100 80 {
            protocol TCP
            lb_algo rr
            real_server 192.0.2.21 80 {
                weight 3
            }
        }
        """;

    private static readonly string OfB = OfA.Replace("110", "100");

    private readonly List<ClusterTopology> _revisions = [Importer.Read(Fixtures.Request(Fixtures.File("a" + Path, OfA)) with
    {
        AcceptSplitRisk = true,
        Answers = new Dictionary<string, string> { ["nodes.others"] = "b" },
    }).Topology!];

    private Group Web => _revisions[^1].Groups[0];

    [Theory]
    [InlineData("192.0.2.11", "192.0.2.12", 2)]
    [InlineData("-20", "-30", 3)]
    [InlineData("eth0", "ens3", 6)]
    [InlineData("priority 100", "priority 95", 8)]
    [InlineData("nopreempt", "preempt_delay 5", 9)]
    [InlineData("nopreempt", "", 5)]
    [InlineData("follow b", "follow a", 16)]
    [InlineData("notify_backup", "notify_master", 16)]
    [InlineData("virtual_server", "vrrp_instance own {\ninterface eth0\nvirtual_ipaddress {\n192.0.2.7\n}\n}\nvirtual_server", 18)]
    public async Task A_nodes_own_setting_is_carried_over_once(string old, string own, int line)
    {
        Assert.Matches($"(?s)as in {Path}:{line}\\..*passed", await RunAsync(OfB.Replace(old, own)));
        Assert.DoesNotContain(Path, await RunAsync(OfB.Replace(old, own)));
        Assert.Equal(2, _revisions.Count);
    }

    [Theory]
    [InlineData("/24", "/25", 11)]
    [InlineData("/24", "/24\n192.0.2.101/24", 12)]
    [InlineData("lb_algo rr", "lb_algo sh", 20)]
    [InlineData("192.0.2.21", "192.0.2.22", 21)]
    [InlineData("weight 3", "weight 4", 22)]
    [InlineData("nopreempt", "nopreempt\nadvert_int 2", 10)]
    public async Task A_shared_setting_is_named_with_its_line_and_refuses_on_strict_terms(string old, string own, int line)
    {
        var file = OfB.Replace(old, own).Replace("eth0", "ens3");
        Assert.Matches($"b: {Path}:{line} differs.*--allow stop.$", await RunAsync(file));
        Assert.Single(_revisions);
        Assert.Matches($"(?s){TakeOverTerms.WarningPrefix}b: {Path}:{line} differs.*passed", await RunAsync(file, isStrict: false));
        Assert.Equal("ens3", _revisions[^1].Nodes[1].Interfaces!["eth0"]);
    }

    [Fact]
    public async Task Other_names_are_no_difference() =>
        Assert.DoesNotContain(Path, await RunAsync(OfB.Replace("web", "www").Replace(" check", " probe")));

    [Fact]
    public async Task Timeouts_that_an_earlier_import_left_out_refuse_nothing() =>
        Assert.EndsWith("passed", await RunAsync(OfB + "\nglobal_defs {\nlvs_timeouts tcp 7200\n}\n"));

    [Fact]
    public async Task Edits_stay_beside_what_is_carried_over()
    {
        Edit(Web with { Conditions = null, Notify = [.. Web.Notify!, new() { On = NotifyEvent.Start, Command = ["/bin/mail"] }] });
        Assert.EndsWith("passed", await RunAsync(OfB.Replace("follow b", "follow a")));
        Assert.Null(Web.Conditions);
        Assert.Equal(["/bin/follow a", "/bin/mail"], Web.Notify!.Where(h => h.RunsOn("b")).Select(h => string.Join(' ', h.Command)));
    }

    [Fact]
    public async Task An_edit_does_not_hide_a_setting_that_was_never_read()
    {
        Edit(Web with { Conditions = [Web.Conditions![0] with { Fall = 7 }] });
        Assert.Contains($"b: {Path}:2 differs", await RunAsync(OfB.Replace("192.0.2.11", "192.0.2.12")));
    }

    [Fact]
    public async Task An_edit_of_a_carried_condition_is_an_edit()
    {
        await RunAsync(OfB.Replace("192.0.2.11", "192.0.2.12"));
        Edit(Web with { Conditions = [.. Web.Conditions!.Select(condition => condition with { Fall = 7 })] });
        Assert.EndsWith("passed", await RunAsync(OfB.Replace("192.0.2.11", "192.0.2.12")));
    }

    [Fact]
    public async Task What_was_rolled_back_is_not_carried_over_again()
    {
        await RunAsync(OfB.Replace("follow b", "follow a"));
        _revisions.Add(_revisions[0]);
        Assert.EndsWith("passed", await RunAsync(OfB.Replace("follow b", "follow a")));
        Assert.Equal(3, _revisions.Count);
    }

    [Fact]
    public async Task Recipients_that_the_files_do_not_name_are_no_difference()
    {
        _revisions.Add(_revisions[0] with { Alerts = new() { Mail = ["ops@example.org"], Webhooks = ["https://chat.example.org/hook"] } });
        Assert.DoesNotContain("/alerts", await RunAsync(OfB));
    }

    [Fact]
    public async Task A_topology_that_is_no_import_is_never_changed()
    {
        Edit(Web with { Notify = null });
        _revisions.RemoveAt(0);
        Assert.Matches("(?s):16 differs.*passed", await RunAsync(OfB, isStrict: false));
        Assert.Single(_revisions);
    }

    [Fact]
    public async Task A_file_that_cannot_be_imported_is_a_warning() =>
        Assert.Matches("(?s)files of b were not compared.*passed", await RunAsync("global_defs {\n}", isStrict: false));

    [Fact]
    public async Task Conditional_lines_are_read_for_each_node()
    {
        var shared = OfA.Replace("priority 110", "@a priority 110\n@b priority 100");
        Assert.DoesNotContain(Path, await RunAsync(_ => [Fixtures.File(Path, shared)], isStrict: true));
    }

    [Fact]
    public async Task An_unknown_owner_refuses_on_strict_terms()
    {
        Edit(Web with { Resources = [] });
        Assert.Matches("owner of the group web is unknown.*--allow stop.$", await RunAsync(OfB));
    }

    [Theory]
    [InlineData("keepalived-pair")]
    [InlineData("heartbeat-http")]
    [InlineData("lvs-dr-pair")]
    public async Task An_import_of_all_files_has_no_differences(string fixture)
    {
        var files = Fixtures.Files(fixture).Select(file => file with { Name = "/etc/" + file.Name }).ToArray();
        _revisions[0] = Importer.Read(Fixtures.Request(files)).Topology!;
        var names = _revisions[0].Nodes.Select(node => node.Name).ToList();
        var said = await RunAsync(node => fixture == "keepalived-pair" ? [files[names.IndexOf(node)]] : files, isStrict: true);
        Assert.True(said.EndsWith("passed", StringComparison.Ordinal) && _revisions.Count == 1, said);
    }

    [Theory]
    [InlineData(true, "")]
    [InlineData(true, "notify_down \"pkill keepalived\"")]
    [InlineData(false, "notify_down \"pkill keepalived\"")]
    public async Task A_single_writer_that_became_a_condition_refuses_until_it_is_imported_again(bool unicast, string hook)
    {
        ImportFile[] Files(string node) => Database(node, "192.0.2.11", unicast, hook);
        ImportOnA(Files("a"));
        Assert.Matches($"b: {Path}:4 lists the real server 192.0.2.11.*--answer {Servers}=all", await RunAsync(Files, isStrict: false));
        Assert.Single(_revisions);
        ImportOnA(Files("a"), $"{Servers}=all");
        Assert.EndsWith("passed", await RunAsync(Files, isStrict: true));
        Assert.Equal("192.0.2.11", Assert.Single(Assert.Single(_revisions[^1].VirtualServices).RealServers).Address);
    }

    [Fact]
    public async Task An_import_of_both_files_keeps_a_single_writer_and_passes()
    {
        static ImportFile[] Files(string node) => Database(node, "192.0.2.11");
        var request = Fixtures.Request(Files("a")[0] with { Name = "a" + Path }, Files("b")[0] with { Name = "b" + Path });
        _revisions[0] = Importer.Read(request with { AcceptSplitRisk = true }).Created();
        Assert.Single(_revisions[0].VirtualServices);
        Assert.EndsWith("passed", await RunAsync(Files, isStrict: true));
    }

    [Theory]
    [InlineData("192.0.2.11", "192.0.2.12", "passed$")]
    [InlineData("198.51.100.11", "198.51.100.12", "passed$")]
    [InlineData("127.0.0.1", "127.0.0.1", "passed$")]
    [InlineData("192.0.2.100", "192.0.2.100", "passed$")]
    [InlineData("192.0.2.11", "192.0.2.21", "lists the real server 192.0.2.21.*--allow stop.$")]
    [InlineData("172.17.0.1", "172.17.0.1", "lists the real server 172.17.0.1.*--allow stop.$")]
    [InlineData("192.0.2.12", "192.0.2.11", "lists the real server 192.0.2.11.*join.$")]
    public async Task A_condition_stands_only_for_a_nodes_own_server(string ofA, string ofB, string expected)
    {
        ImportOnA(Database("a", ofA), $"{Servers}=own");
        Assert.Matches(expected, await RunAsync(node => Database(node, node == "a" ? ofA : ofB), isStrict: true));
    }

    [Fact]
    public async Task Files_with_more_services_than_an_import_takes_answers_are_compared()
    {
        var services = string.Concat(Enumerable.Range(1, 1_100).Select(port =>
            $"virtual_server 192.0.2.100 {port} {{\nprotocol TCP\nlb_kind DR\nreal_server 192.0.2.21 {port} {{\n}}\n}}\n"));
        ImportFile[] Files(string node) => [Fixtures.File(Path, services + Imports.Vrrp(node == "a" ? 110 : 95, ""))];
        ImportOnA(Files("a"));
        Assert.EndsWith("passed", await RunAsync(Files, isStrict: true));
    }

    private static ImportFile[] Database(string node, string server, bool unicast = true, string hook = "")
    {
        var (own, peer, priority) = node == "a" ? (11, 12, 110) : (12, 11, 95);
        return [Fixtures.File(Path,
            $"virtual_server 192.0.2.100 3306 {{\nprotocol TCP\nlb_kind DR\n"
            + $"real_server {server} 3306 {{\n{hook}\nTCP_CHECK {{\n}}\n}}\n}}\n"
            + Imports.Vrrp(priority, unicast ? $"unicast_src_ip 192.0.2.{own}\nunicast_peer {{\n192.0.2.{peer}\n}}" : ""))];
    }

    private void ImportOnA(ImportFile[] files, params string[] answers) => _revisions[0] = Importer.Read(
        Fixtures.Request(files[0] with { Name = "a" + Path }, Fixtures.File("hosts", "192.0.2.11 a\n192.0.2.12 b\n")) with
        {
            AcceptSplitRisk = true,
            Answers = ImportText.Answers(["nodes.others=b", .. answers]),
        }).Created();

    private void Edit(Group web) => _revisions.Add(_revisions[^1] with { Groups = [web] });

    private Task<string> RunAsync(string ofB, bool isStrict = true) =>
        RunAsync(node => [Fixtures.File(Path, node == "a" ? OfA : ofB)], isStrict);

    /// <returns>The findings, and then the refusal or "passed".</returns>
    private async Task<string> RunAsync(Func<string, ImportFile[]> files, bool isStrict)
    {
        var said = new List<Sentence>();
        var nodes = new CutOverNodes((node, step) => Task.FromResult<CommandResult?>(Answer(node, step)), TimeProvider.System, default)
        {
            Found = said.AddRange,
            Save = _ => throw new CutOverException(Sentence.Verbatim("passed")),
        };
        var terms = new TakeOverTerms { IsStrict = isStrict, Earlier = _revisions[..^1], Commit = Commit };
        var takeOver = new TakeOver(_revisions[^1], _revisions.Count, nodes) { Terms = terms };
        var end = await Assert.ThrowsAsync<CutOverException>(takeOver.RunAsync);
        return string.Join('\n', said.Append(end.Reason));

        CommandResult Answer(string node, AgentCommand command) => command.Step == CutOverStep.Rehearse ? new(Ok: false) : new(Ok: true)
        {
            CutOver = new(new() { Observing = true, Predecessors = ["keepalived"] }) { Revision = _revisions.Count, Files = files(node) },
        };

        Task<long> Commit(ClusterTopology merged)
        {
            _revisions.Add(merged);
            return Task.FromResult((long)_revisions.Count);
        }
    }
}
