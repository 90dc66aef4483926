using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>A plain change through a portal ends a service in a way that no plan can foresee.</summary>
[Trait("Suite", "extended")]
public sealed class RealUndoTests(ITestOutputHelper output)
{
    [RootFact]
    public Task The_portal_undoes_it_whether_or_not_a_command_waits() => RealCluster.TellAsync(output, async cluster =>
    {
        using var user = new CliUser();
        await user.OkAsync("login", cluster.Address.Text, "--token-file", cluster.TokenFile);
        var app = new CommandResource { Name = "app", Start = ["/bin/false"], Stop = ["/bin/true"], Monitor = ["/bin/false"] };
        var group = cluster.Topology.Groups[0];
        var broken = cluster.Topology with
        {
            Groups = [group with { Resources = [app, .. group.Resources] }, .. cluster.Topology.Groups.Skip(1)],
        };

        (await cluster.PutAsync(broken, query: "")).Dispose();
        await ServedAsync(revision: 3);
        Assert.Contains("unchanged: revision 3", await user.OkAsync("rollback"), StringComparison.Ordinal);

        var applied = await user.RunAsync(1, ["apply", "-f", user.Write("c.json", CanonicalJson.Write(broken))]);
        Assert.Contains("has rolled the change back", applied.Errors, StringComparison.Ordinal);
        await ServedAsync(revision: 5);

        Task ServedAsync(long revision) => cluster.UntilAsync(
            status => status.Nodes.All(node => node.Report?.RevisionNumber == revision)
                && status.RecentEvents.Count(e => e.Kind == EventKind.RevisionRolledBack) == revision / 2
                && ClusterView.Of(status).OwnerOf(group.Name) == "a",
            $"revision {revision} has brought the VIP back");
    });
}
