using System.Diagnostics;
using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>track_* and notify* of keepalived.conf become conditions and hooks, and come back in an export.</summary>
public sealed class KeepalivedTrackingTests
{
    private const string Everything = """
        vrrp_script proxy {
            script "killall -0 haproxy"
            interval 2
            timeout 3
            weight -60
            fall 3
            rise 2
            user daemon bin
            init_fail
        }
        vrrp_track_process worker {
            process /usr/bin/worker "--queue" "a b"
            param_match partial
            quorum 2
            terminate_delay 1
        }
        track_file drain {
            file "/run/drain"
        }
        """;

    private const string Tracks = """
        track_script {
            proxy
        }
        track_process {
            worker weight 5 reverse
        }
        track_file {
            drain weight 0
        }
        track_interface {
            lo
        }
        notify_master "/bin/echo primary 'two words' it\\'s" daemon
        notify "/bin/echo"
        """;

    [Fact]
    public void Everything_tracked_becomes_a_condition_with_its_settings()
    {
        var group = Assert.Single(Clean(Pair(Everything, Tracks)).Groups);
        Assert.IsType<IpResource>(Assert.Single(group.Resources));
        Assert.Collection(
            group.Conditions!,
            condition =>
            {
                var script = Assert.IsType<ScriptCondition>(condition);
                Assert.Equal(["killall", "-0", "haproxy"], script.Command);
                Assert.Equal((2_000, 3_000, -60, 3, 2), (script.IntervalMs, script.TimeoutMs, script.Weight, script.Fall, script.Rise));
                Assert.Equal(("daemon:bin", true), (script.User, script.InitFail));
            },
            condition =>
            {
                var process = Assert.IsType<ProcessCondition>(condition);
                Assert.Equal(["--queue", "a b"], process.Arguments);
                Assert.Equal((ArgumentMatch.Partial, 2, 5, true, 5),
                    (process.Match, process.Minimum, process.Weight, process.Reverse, process.Fall));
            },
            condition => Assert.Equal(("/run/drain", 0), (Assert.IsType<FileCondition>(condition).Path, condition.Weight)),
            condition => Assert.Equal("lo", Assert.IsType<InterfaceCondition>(condition).Interface));
        Assert.Equal(
            [
                "Start daemon /bin/echo|primary|two words|it's", "Start  /bin/echo|INSTANCE|WEB|MASTER|{score}",
                "Stop  /bin/echo|INSTANCE|WEB|BACKUP|{score}", "Fault  /bin/echo|INSTANCE|WEB|FAULT|{score}",
                "Shutdown  /bin/echo|INSTANCE|WEB|STOP|{score}",
            ],
            group.Notify!.Select(hook => $"{hook.On} {hook.User} {string.Join('|', hook.Command)}"));
    }

    [Theory]
    [InlineData("\"/bin/sh -c 'test -f /run/open'\"", "/bin/sh|-c|test -f /run/open", false)]
    [InlineData("'/bin/check \"a b\" c,d'", "/bin/check|a b|c,d", false)]
    [InlineData("\"/bin/check \\\"e f\\\"\"", "/bin/check|e f", false)]
    [InlineData("\"curl -f http://localhost/?a=1&b=2\"", "curl|-f|http://localhost/?a=1&b=2", false)]
    [InlineData("\"/bin/sh -c 'exit $CODE'\"", "/bin/sh|-c|exit $CODE", false)]
    [InlineData("/bin/check", "/bin/check", false)]
    [InlineData("\"pidof nginx >/dev/null || exit 1\"", "/bin/sh|-c|pidof nginx >/dev/null || exit 1", true)]
    [InlineData("\"[[ -f /etc/down ]] && exit 1 || exit 0\"", "bash|-c|[[ -f /etc/down ]] && exit 1 || exit 0", true)]
    [InlineData("\"</dev/tcp/127.0.0.1/80\"", "bash|-c|</dev/tcp/127.0.0.1/80", true)]
    public void A_command_is_split_as_keepalived_splits_it(string written, string words, bool warns)
    {
        var report = Pair($"vrrp_script s {{\nscript {written}\n}}", "track_script {\ns\n}");
        Assert.Equal(words, string.Join('|', ((ScriptCondition)Assert.Single(report.Topology!.Groups[0].Conditions!)).Command));
        Assert.Equal(warns, report.Lines.Any(line => line.Outcome >= ImportOutcome.Warning));
        Assert.DoesNotContain(report.Problems, problem => problem.Severity == "error");
    }

    [Fact]
    public void What_only_one_file_says_holds_on_its_node_alone()
    {
        const string script = "vrrp_script s {\nscript /bin/check\n}";
        var topology = Clean(Read(File(1, script, "track_script {\ns weight -60\n}\nnotify_fault /bin/page"),
            File(2, script, "track_script {\ns\n}")));
        Assert.Equal([("s", -60, "lb1"), ("s-2", 0, "lb2")],
            topology.Groups[0].Conditions!.Select(c => (c.Name, c.Weight, Assert.Single(c.Nodes))));
        Assert.Equal(["lb1"], Assert.Single(topology.Groups[0].Notify!).Nodes);
    }

    [Fact]
    public void Two_instances_may_track_one_script()
    {
        const string other = "vrrp_script s {\nscript /bin/check\n}\n"
            + "vrrp_instance API {\ninterface eth0\nvirtual_ipaddress {\n192.0.2.101/24\n}\ntrack_script {\ns\n}\n}";
        Assert.All(Clean(Pair(other, "track_script {\ns\n}")).Groups, group => Assert.Equal("s", Assert.Single(group.Conditions!).Name));
    }

    [Theory]
    [InlineData("track_bfd {\nuplink\n}")]
    [InlineData("notify_deleted /bin/true")]
    [InlineData("track_script {\nundefined\n}")]
    public void What_is_not_carried_out_is_a_warning(string line) =>
        Assert.Equal(ImportOutcome.Warning, Pair("", line).Lines.Max(l => l.Outcome));

    [Fact]
    [Trait("Suite", "extended")]
    public void An_export_passes_keepaliveds_own_check_and_imports_as_the_same()
    {
        var topology = Clean(Pair(Everything.Replace("killall", "/usr/bin/killall", StringComparison.Ordinal), Tracks));
        var files = Exporter.Keepalived(topology);
        var report = Read([.. files.Select(file => new ImportFile(file.Name, Encoding.UTF8.GetBytes(file.Text)))]);
        var security = report.Lines.Where(l => l.Text.Trim() == "enable_script_security").ToList();
        Assert.Equal([ImportOutcome.Warning, ImportOutcome.Warning], security.Select(l => l.Outcome));
        var again = Clean(report with { Lines = [.. report.Lines.Except(security)] });
        Assert.Equal(Tracking(topology), Tracking(again).Replace("WEB-", "", StringComparison.Ordinal));

        var path = Path.GetTempFileName();
        // keepalived 2.2.7 -t terminates itself when a script has another user than root.
        System.IO.File.WriteAllText(path, files[0].Text.Replace(" daemon", " root", StringComparison.Ordinal)
            .Replace("root bin", "root", StringComparison.Ordinal)
            .Replace("global_defs {", "global_defs {\nscript_user root\nenable_script_security", StringComparison.Ordinal));
        var line = $"PATH=$PATH:/usr/sbin; ip link add eth0 type veth peer name eth1 && keepalived -t -f {path}";
        using var check = Process.Start(new ProcessStartInfo("unshare",
            ["-n", "sh", "-c", line])
        { UseShellExecute = false, RedirectStandardError = true })!;
        var said = check.StandardError.ReadToEnd();
        check.WaitForExit();
        System.IO.File.Delete(path);
        Assert.True(check.ExitCode == 0, said);

        static string Tracking(ClusterTopology topology) => CanonicalJson.WriteIndented(new ClusterTopology
        {
            Name = "t",
            Groups =
            [
                new Group { Name = "g", Conditions = topology.Groups[0].Conditions },
                new Group { Name = "h", Notify = [.. topology.Groups[0].Notify!.OrderBy(hook => hook.Command.Count)] },
            ],
        });
    }

    [Fact]
    public void A_group_without_conditions_keeps_the_bytes_of_its_document()
    {
        var document = CanonicalJson.Write(Clean(Pair("", "")));
        Assert.DoesNotContain("conditions", document, StringComparison.Ordinal);
        Assert.DoesNotContain("notify", document, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"kind":"script","name":"s","command":[]}""", "/command")]
    [InlineData("""{"kind":"script","name":"s","command":["killall -0 haproxy"]}""", "/command")]
    [InlineData("""{"kind":"script","name":"s","command":["true"],"user":"--root"}""", "/user")]
    [InlineData("""{"kind":"file","name":"f","file":"drain"}""", "/file")]
    [InlineData("""{"kind":"interface","name":"i","interface":"eth0","fall":0}""", "/fall")]
    [InlineData("""{"kind":"interface","name":"i","interface":"eth0","nodes":["lb9"]}""", "/nodes/0")]
    [InlineData("""{"kind":"systemd","name":"u","unit":"--all"}""", "/unit")]
    [InlineData("""{"kind":"process","name":"p","process":"a","minimum":2,"maximum":1}""", "/maximum")]
    public void A_wrong_condition_is_refused_with_its_place(string condition, string pointer)
    {
        var document = CanonicalJson.Write(Clean(Pair("", "")))
            .Replace("\"resources\":", $"\"conditions\":[{condition}],\"resources\":", StringComparison.Ordinal);
        Assert.Equal("/groups/0/conditions/0" + pointer,
            Assert.Single(TopologyRules.Check(CanonicalJson.Read(document)), p => p.Severity == "error").Pointer);
    }

    private static ClusterTopology Clean(ImportReport report)
    {
        Assert.DoesNotContain(report.Lines, line => line.Outcome >= ImportOutcome.Warning);
        Assert.DoesNotContain(report.Problems, problem => problem.Severity == "error");
        return report.Topology!;
    }

    private static ImportReport Pair(string top, string inside) => Read(File(1, top, inside), File(2, top, inside));

    private static ImportReport Read(params ImportFile[] files) =>
        Importer.Read(new ImportRequest { Name = "t", AcceptSplitRisk = true, Files = files });

    private static ImportFile File(int node, string top, string inside) => new($"keepalived-lb{node}.conf", Encoding.UTF8.GetBytes($$"""
        global_defs {
            router_id lb{{node}}
        }
        {{top}}
        vrrp_instance WEB {
            interface eth0
            priority {{200 - (50 * node)}}
            virtual_ipaddress {
                192.0.2.100/24
            }
        {{inside}}
        }
        """));
}
