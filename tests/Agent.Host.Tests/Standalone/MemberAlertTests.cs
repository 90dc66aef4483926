using ClusterPortal.Agent.Host.State;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>A pair without a portal calls for help.</summary>
[Trait("Suite", "extended")]
public sealed class MemberAlertTests : IDisposable
{
    private ServingPair Pair { get; } = new(ipv6: false);

    private string[] Messages => File.Exists(Pair.PathOf("messages")) ? File.ReadAllLines(Pair.PathOf("messages")) : [];

    public void Dispose() => Pair.Dispose();

    [RootFact]
    public void The_loss_and_the_return_of_either_node_are_each_told_once()
    {
        Pair.Form();
        File.WriteAllText(Pair.PathOf("alert"),
            $"echo $CLUSTERPORTAL_NODE $CLUSTERPORTAL_EVENT: $CLUSTERPORTAL_VERDICT $CLUSTERPORTAL_MESSAGE >>{Pair.PathOf("messages")}");
        Pair.Command(1, $"""edit --allow none --set '/alerts/command=["sh", "{Pair.PathOf("alert")}"]'""");

        LoseAndReturn(host: 2, messagesBefore: 0);
        Pair.Until(() => StateDirectory.Open(Pair.StateOf(2)).ReadAlertRecord().Sequence == 2, "b does not learn what a has told");
        LoseAndReturn(host: 1, messagesBefore: 2);

        Assert.Equal(["a worsened", "a recovered", "b worsened", "a recovered"], Messages.Select(line => line.Split(':')[0]));
        Assert.Contains("lost touch with b", Messages[0]);
        Assert.Matches("moved from a to b.* Downtime: ", Messages[2]);
        Assert.Contains("Healthy", Messages[3]);
    }

    /// <summary>The webhook is on the loopback address of b, so a, which sends the alerts, cannot reach it.</summary>
    [RootFact]
    public void A_short_failover_reaches_a_webhook_through_the_next_node_and_a_dead_webhook_is_a_problem()
    {
        Pair.Form();
        using var inbox = new Inbox(Pair.Network.Host(2));
        Assert.Contains("Only a portal sends mail", Pair.Command(1, "edit --add /alerts/mail=ops@example.net 2>&1", exitCode: 4));
        Pair.Command(1, $"add webhook {Inbox.Url}");
        Assert.Contains("Every recipient accepted", Pair.Command(2, "alerts test"));

        Pair.Network.Isolate(1);
        Pair.Kill(1);
        Pair.WaitForServer(2);
        Return(1);
        Pair.Until(() => inbox.Alerts.Exists(alert => (string?)alert["kind"] == "failover"), "the failover is not told");
        var move = Assert.Single(inbox.Alerts, alert => (string?)alert["kind"] == "failover");
        Assert.Equal("a b Node failure", $"{move["from"]} {move["to"]} {move["cause"]}");
        Assert.InRange((long)move["downtimeMs"]!, 1, 60_000);

        inbox.Status = 404;
        Assert.Contains("has NOT reached", Pair.Command(1, "alerts test 2>&1", exitCode: 1));
        WaitForStatus("HTTP 404 [alert-undelivered]");
        Assert.DoesNotContain("secret", Pair.Command(2, "status") + Pair.Command(2, "alerts"));
        inbox.Status = 204;
        Pair.Command(1, "alerts test");
        WaitForStatus("Healthy");
    }

    private void WaitForStatus(string part) =>
        Pair.Until(() => Pair.Command(2, "status").Contains(part, StringComparison.Ordinal), $"the status lacks {part}");

    private void LoseAndReturn(int host, int messagesBefore)
    {
        Pair.Network.Isolate(host);
        Pair.Kill(host);
        Pair.Until(() => Messages.Length > messagesBefore, "the loss is not told");
        Return(host);
        Pair.Until(() => Messages.Length > messagesBefore + 1, "the return is not told");
    }

    private void Return(int host)
    {
        Pair.Run(host, $"ip address flush to {Pair.Service}");
        Pair.Network.Rejoin(host);
        Pair.Start(host);
    }
}
