using System.Net.Http.Json;
using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Server.Tests.Real;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;
using static ClusterPortal.Server.Tests.Remedies.CommandLineRemedyTests;

namespace ClusterPortal.Server.Tests.Remedies;

/// <summary>An admin deletes a cluster of real agents, applies its file again, and then follows the messages.</summary>
[Trait("Suite", "soak")]
public sealed class DeletedClusterTests(ITestOutputHelper output)
{
    [RootFact]
    public Task The_messages_lead_back_and_nothing_stops() => RealCluster.TellAsync(output, async cluster =>
    {
        using var user = new CliUser();
        var since = DateTimeOffset.UtcNow;
        await user.OkAsync("login", cluster.Address.Text, "--token-file", cluster.TokenFile);
        var adoption = Quoted((await user.RunAsync(0, ["delete", "cluster", "real", "--force"])).Errors, user);
        await WithoutPortalTests.UntilAsync(cluster, 1, "clusterportal create adoption-command real a ", "status");
        var applied = await user.RunAsync(0, ["apply", "-f", user.Write("real.json", CanonicalJson.Write(cluster.Topology))]);
        Assert.Equal(adoption, Quoted(applied.Errors, user));

        await user.OkAsync(adoption);
        var script = cluster.AdoptionOn(1, await File.ReadAllTextAsync(adoption[^1]));
        await user.OkAsync(Quoted(await Child.RunAsync(1, "sh", "-c", script), user));
        await Child.RunAsync(0, "sh", "-c", script);

        await cluster.WholeAsync();
        var revision = (long)(await user.JsonAsync("edit", "--set", "/description=back"))["revision"]!;
        await cluster.UntilAsync(s => s.Nodes.All(n => n.Report?.RevisionNumber == revision), "a change arrives");
        var events = (await cluster.Api.GetFromJsonAsync<EventPage>("clusters/real/events?limit=1000"))!.Events;
        Assert.DoesNotContain(events, e => e.At > since && e.Kind is EventKind.GroupStopping or EventKind.GateClosed);
    });
}
