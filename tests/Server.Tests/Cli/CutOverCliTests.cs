using System.Diagnostics;
using System.Net.Http.Json;
using ClusterPortal.Server.Tests.Real;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Status;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>From running keepalived to ClusterPortal and back, through the command line, a portal process and real agents.</summary>
[Trait("Suite", "soak")]
public sealed class CutOverCliTests(ITestOutputHelper output) : IDisposable
{
    private const string Password = "hunter2x";

    private readonly CliUser _user = new();

    [RootFact]
    public async Task The_configuration_is_collected_and_the_cluster_taken_over_and_handed_back()
    {
        await using var cluster = new RealCluster();
        try
        {
            StartKeepalived(cluster.Network, 1, "MASTER", 255);
            StartKeepalived(cluster.Network, 2, "BACKUP", 100);
            await cluster.EnrolAllAsync();
            var observed = await cluster.UntilAsync(
                s => s.Nodes.All(n => n is { Connected: true, Report: not null })
                    && s.Nodes.Count(n => n.Report?.CutOver?.Observing == true) == 2,
                "a and b observe");
            Assert.Equal("observing", ClusterJudge.Verdict(observed, observed.At).Word);
            await _user.OkAsync("login", cluster.Address.Text, "--token-file", cluster.TokenFile);

            await _user.FailsAsync(4, "cannot be imported", "collect");
            var report = await _user.OkAsync(
                "collect", "--voter", "c=10.88.0.3", "--answer", "address.a=10.88.0.1", "--answer", "address.b=10.88.0.2", "-o", "json");
            Assert.Contains("keepalived1.conf", report, StringComparison.Ordinal);
            Assert.DoesNotContain(Password, report, StringComparison.Ordinal);
            await cluster.UntilAsync(s => s.Nodes.All(n => n.Report?.RevisionNumber == 2), "the agents hold the import");
            await cluster.UntilAsync(s => s.Verdict is { Word: "observing" } && s.Verdict.Data.ContainsKey("node"), "the master is known");
            var status = await _user.OkAsync("status");
            Assert.Contains(" is on a. The previous software runs the cluster", status, StringComparison.Ordinal);
            Assert.DoesNotMatch("(?i)quorum|stopped", status);
            Assert.Contains("Only a portal records", cluster.Agents.Command(1, "get failovers"), StringComparison.Ordinal);
            var added = await _user.RunAsync(0, ["add", "webhook", "http://127.0.0.1/alerts"]);
            Assert.DoesNotContain("until the take-over", added.Errors, StringComparison.Ordinal);
            await _user.OkAsync("remove", "webhook", "127.0.0.1");

            Assert.Contains("runs on a.", await _user.OkAsync("take-over", "--allow", "none"), StringComparison.Ordinal);
            await cluster.UntilAsync(s => RealCluster.Runs(s, "a", s.Topology.Groups[0].Name), "a runs the group");
            await _user.OkAsync("hand-back");
            await cluster.UntilAsync(s =>
                s.Nodes.Count(n => n.Report?.CutOver?.Predecessors is ["keepalived"]) == 2, "keepalived is back");
            cluster.AssertUnharmed();
            await AssertOnlyAFailoverIsAnIncidentAsync(cluster);
        }
        finally
        {
            output.WriteLine(cluster.Logs());
        }
    }

    [RootFact]
    public async Task A_nodes_own_setting_is_carried_over_and_a_shared_one_refuses_only_under_allow()
    {
        await using var cluster = new RealCluster();
        var imported = StartKeepalived(cluster.Network, 1, "MASTER", 255);
        StartKeepalived(cluster.Network, 2, "BACKUP", 100, prefix: 25);
        cluster.Topology = Importer.Read(new()
        {
            Name = cluster.Topology.Name,
            Files = [new("keepalived.conf", await File.ReadAllBytesAsync(imported))],
            Voters = [new("c", "10.88.0.3")],
            Answers = ImportText.Answers(["nodes.others=b", "address.a=10.88.0.1", "address.b=10.88.0.2"]),
        }).Topology!;
        await cluster.EnrolAllAsync();
        await cluster.UntilAsync(s => s.Nodes.All(n => n is { Connected: true, Report.RevisionNumber: 1 }), "all are connected");
        await _user.OkAsync("login", cluster.Address.Text, "--token-file", cluster.TokenFile);

        var refused = await _user.RunAsync(1, ["take-over", "--allow", "none"]);
        Assert.Contains("keepalived2.conf:15 differs", refused.Errors, StringComparison.Ordinal);
        Assert.EndsWith(": failed\n", refused.Out, StringComparison.Ordinal);
        var said = await _user.OkAsync("take-over");
        Assert.Matches("(?s)as in .*keepalived2.conf:6.*Take-over risk: b: .*Revision 2", said);
        Assert.DoesNotContain("not tried", said, StringComparison.Ordinal);
        var status = await cluster.UntilAsync(s => RealCluster.Runs(s, "a"), "a runs the group");
        Assert.Equal([255, 100], status.Topology.Groups[0].Preferences.Select(own => own.Score));
        cluster.AssertUnharmed();
        cluster.Network.Isolate(1);
        cluster.Agents.WaitForOwner(2);
    }

    public void Dispose() => _user.Dispose();

    /// <summary>The backup waits for three advertisements, of which the first may be almost due.</summary>
    private static async Task AssertOnlyAFailoverIsAnIncidentAsync(RealCluster cluster)
    {
        await cluster.UntilAsync(s => s.Verdict is { Word: "observing" } && s.Verdict.Data.ContainsKey("node"), "the master is known");
        Assert.Empty(await IncidentsAsync());

        cluster.Network.Isolate(1);
        cluster.KillAgent(1);

        await Wait.UntilAsync(async () => await IncidentsAsync() is [{ EndedAt: not null, DowntimeHighMs: > 6_000 }], cluster.Logs);
        var incident = Assert.Single(await IncidentsAsync());
        Assert.InRange(incident.DowntimeLowMs!.Value, 0, 10_000);
        Assert.InRange(incident.DowntimeHighMs!.Value, 6_000, 30_000);

        async Task<IReadOnlyList<Incident>> IncidentsAsync() =>
            (await cluster.Api.GetFromJsonAsync<IncidentPage>("clusters/real/incidents"))!.Incidents;
    }

    private string StartKeepalived(TestNetwork lab, int host, string state, int priority, int prefix = 24)
    {
        var file = _user.Write($"keepalived{host}.conf", $$"""
            global_defs {
                router_id {{"ab"[host - 1]}}
            }
            vrrp_instance vip {
                state {{state}}
                priority {{priority}}
                interface eth0
                virtual_router_id 7
                advert_int 3
                authentication {
                    auth_type PASS
                    auth_pass {{Password}}
                }
                virtual_ipaddress {
                    10.88.0.50/{{prefix}}
                }
            }
            """);
        using var daemon = Process.Start(
            "ip", ["netns", "exec", lab.Host(host), "keepalived", "--vrrp", "-f", file, "-p", file + ".pid", "-r", file + ".vrrp.pid"]);
        daemon.WaitForExit();
        Assert.Equal(0, daemon.ExitCode);
        return file;
    }
}
