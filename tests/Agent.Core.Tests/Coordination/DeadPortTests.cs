namespace ClusterPortal.Agent.Core.Tests.Coordination;

/// <summary>What a pair does when one of its nodes finds that its switch port is dead.</summary>
public sealed class DeadPortTests
{
    private const string Split = "cut host1 from host2";
    private const string Deaf = "cut host2 to host1 one way";

    private readonly Player _player = new("""
        A dead port.
        2 nodes
        quorum as two nodes
        two halves may run
        group vip of 192.0.2.100
        start
        """);

    public DeadPortTests()
    {
        Play([.. _player.Actions]);
        Assert.Equal("host1", Owners);
    }

    private string Owners => string.Join(", ", _player.Cluster.Owners("vip"));

    [Theory]
    [InlineData(Split, "host1", "host2")]
    [InlineData(Deaf, "host1", "host2")]
    [InlineData(Split, "host2", "host1")]
    [InlineData(Split, "host1, host2", "host1")]
    public void After_a_split_the_VIP_stays_where_clients_could_reach_it(string fault, string dead, string owner)
    {
        Play(fault, $"the switch port of vip is found dead on {dead}", "after 20 s");
        Assert.Equal("host1, host2", Owners);

        Play("heal the network", "after 4 s", $"the condition of vip passes on {dead}", "after 20 s");

        Assert.Equal(owner, Owners);
    }

    [Fact]
    public void The_standby_takes_over_from_a_deaf_owner_only_if_its_port_is_dead()
    {
        Play(Deaf, "after 20 s");
        Assert.Equal("host1", Owners);

        Play("the switch port of vip is found dead on host1", "after 1 s");

        Assert.Equal("host1, host2", Owners);
    }

    private void Play(params string[] steps) => Array.ForEach(steps, _player.Do);
}
