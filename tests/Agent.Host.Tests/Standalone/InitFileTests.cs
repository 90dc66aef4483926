namespace ClusterPortal.Agent.Host.Tests.Standalone;

[Trait("Suite", "extended")]
public sealed class InitFileTests
{
    [RootFact]
    public void An_invalid_reference_is_named_with_its_line()
    {
        using var hosts = new AgentCluster(2);
        var file = hosts.PathOf("c.yaml");
        File.WriteAllText(file, "name: c\nnodes: [{ name: a }]\ngroups:\n- name: g\n  preferences: [{ node: x, score: 1 }]\n");
        Assert.Matches("c.yaml:5:[0-9]+: error: .*There is no node x", hosts.Command(1, $"init --node a -f {file}", exitCode: null));
    }
}
