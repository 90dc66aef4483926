using System.Net;
using System.Net.Http.Json;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Server.Cli;
using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Server.Tests.Manual;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using Npgsql;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>The runbooks of docs/guides/backup.md, with real agents and a client that asks for the VIPs all the time.</summary>
[Trait("Suite", "soak")]
public sealed class RealRecoveryTests(ITestOutputHelper output) : IDisposable
{
    private readonly CliUser _user = new();

    [RootFact]
    public Task Neither_an_old_backup_nor_a_new_portal_disturbs_the_cluster() => RealCluster.TellAsync(output, async cluster =>
    {
        await ServerAsync(cluster, "backup");
        var second = new Group { Name = "second", Resources = [new IpResource { Name = "ip2", Address = "10.88.0.51" }] };
        var topology = cluster.Topology with { Groups = [.. cluster.Topology.Groups, second] };
        (await cluster.PutAsync(cluster.Topology with { Description = "lost for good" })).Dispose();
        (await cluster.PutAsync(topology)).Dispose();
        await cluster.DoAsync(OperationKind.RotateKeys, new { });
        using var observer = cluster.Network.Observe(IPAddress.Parse("10.88.0.51"));
        PhysicalAddress? owner = null;
        await Wait.UntilAsync(() => (owner = observer.Owner) is not null, "the second VIP answers");
        var since = DateTimeOffset.UtcNow;

        await LoseDatabaseAsync(cluster, "restored");
        await ServerAsync(cluster, "restore");
        await cluster.StartPortalAsync();
        await AssertInChargeAsync(cluster, topology with { Description = "after the restore" }, since);

        await LoseDatabaseAsync(cluster, "empty");
        await cluster.StartPortalAsync();
        await AdoptAsync(cluster);
        await AssertInChargeAsync(cluster, topology with { Description = "after the adoption" }, since);

        await Wait.UntilAsync(() => Equals(owner, observer.Owner), "the same host answers for the second VIP");
        Assert.Empty(observer.Doubles);
    });

    public void Dispose() => _user.Dispose();

    private static async Task LoseDatabaseAsync(RealCluster cluster, string next)
    {
        await cluster.EndPortalAsync("KILL");
        await using var source = NpgsqlDataSource.Create(cluster.ConnectionString);
        await using var create = source.CreateCommand("CREATE DATABASE " + next);
        await create.ExecuteNonQueryAsync();
        cluster.ConnectionString += ";Database=" + next;
    }

    /// <summary>The portal has what the nodes hold, a change arrives, and no node has noticed anything.</summary>
    private static async Task AssertInChargeAsync(RealCluster cluster, ClusterTopology change, DateTimeOffset since)
    {
        var held = cluster.RevisionOf(1);
        await cluster.UntilAsync(s => s.RevisionHash == held.Hash && ClusterJudge.Summary(s, s.At).AgentsOnRevision == 3, "all agree");
        (await cluster.PutAsync(change)).Dispose();
        await cluster.UntilAsync(s => s.Nodes.All(n => n.Report!.RevisionNumber == held.Number + 1), "the change has arrived");
        Assert.All(cluster.Network.Hosts, host =>
            Assert.Equal(2, Assert.Single(StateDirectory.Open(cluster.StateOf(host)).ReadKeyRing()!.Keys).Id));
        var events = (await cluster.Api.GetFromJsonAsync<EventPage>("clusters/real/events?limit=1000"))!.Events;
        Assert.DoesNotContain(events, e => e.At > since && e.Data.GetValueOrDefault("reason") != ProblemCode.NotBalanced
            && e.Kind is EventKind.RevisionRefused or EventKind.GroupStopped or EventKind.AlertOpened);
    }

    private async Task ServerAsync(RealCluster cluster, string command) => Assert.Equal(0, await PortalCommands.RunAsync(
        [command, _user.PathOf("portal.dump"), "--ConnectionStrings:Portal", cluster.ConnectionString], CancellationToken.None));

    /// <summary>Runs the manual's line on the admin's machine, and the command that it writes on each node.</summary>
    private async Task AdoptAsync(RealCluster cluster)
    {
        var line = File.ReadLines(Path.Combine(ManualPage.Root, "docs/guides/backup.md"))
            .Single(l => l.TrimStart().StartsWith("clusterportal create adoption-command web lb1 ", StringComparison.Ordinal));
        await _user.OkAsync("login", cluster.Address.Text, "--token-file", cluster.TokenFile);
        foreach (var host in cluster.Network.Hosts)
        {
            var node = $"{"abc"[host - 1]}";
            var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..]
                .Select(w => w switch { "web" => "real", "lb1" => node, "lb1.sh" => _user.PathOf(node), _ => w });
            await _user.OkAsync([.. words]);

            var command = cluster.AdoptionOn(host, await File.ReadAllTextAsync(_user.PathOf(node)));
            Assert.Contains($"has adopted {node} of cluster real", await Child.RunAsync(0, "sh", "-c", command), StringComparison.Ordinal);
        }
    }
}
