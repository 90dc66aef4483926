namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>A pair without a portal calls for help.</summary>
[Trait("Suite", "extended")]
public sealed class AlertCommandTests : IDisposable
{
    private ServingPair Pair { get; } = new(ipv6: false);

    private string[] Messages => File.Exists(Pair.PathOf("messages")) ? File.ReadAllLines(Pair.PathOf("messages")) : [];

    public void Dispose() => Pair.Dispose();

    [RootFact]
    public void The_loss_and_the_return_of_either_node_are_each_told_once()
    {
        Pair.Form();
        File.WriteAllText(Pair.PathOf("alert"),
            $"echo $CLUSTERPORTAL_NODE $CLUSTERPORTAL_EVENT: $CLUSTERPORTAL_VERDICT >>{Pair.PathOf("messages")}");
        Pair.Command(1, $"""edit --allow none --set '/alerts/command=["sh", "{Pair.PathOf("alert")}"]'""");

        LoseAndReturn(host: 2, messagesBefore: 0);
        LoseAndReturn(host: 1, messagesBefore: 2);

        Assert.Equal(["a worsened", "a recovered", "b worsened", "a recovered"], Messages.Select(line => line.Split(':')[0]));
        Assert.Contains("lost touch with b", Messages[0]);
        Assert.Contains("Healthy", Messages[3]);
    }

    private void LoseAndReturn(int host, int messagesBefore)
    {
        Pair.Network.Isolate(host);
        Pair.Kill(host);
        Pair.Until(() => Messages.Length > messagesBefore, "the loss is not told");
        Pair.Run(host, $"ip address flush to {Pair.Service}");
        Pair.Network.Rejoin(host);
        Pair.Start(host);
        Pair.Until(() => Messages.Length > messagesBefore + 1, "the return is not told");
    }
}
