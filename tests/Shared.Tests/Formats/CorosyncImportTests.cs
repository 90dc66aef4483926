using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Formats;

public class CorosyncImportTests
{
    private const string Pair = "node 1: n1\nnode 2: n2\n";

    private static readonly string ByAddress = NodeList("nodeid: 2\nring0_addr: 192.0.2.2", "nodeid: 1\nring0_addr: 192.0.2.1");

    public static TheoryData<string, string> Pairs => new()
    {
        { ByAddress, Pair },
        { NodeList("name : n1\nring0_addr:192.0.2.1", "name: n2\nring0_addr: 192.0.2.2 # the second"), "" },
        { NodeList("ring0_addr: 192.0.2.2", "ring0_addr: 192.0.2.1"), "node 1073742337: n1\nnode 3221225986: n2" },
        { "totem\n{\ninterface {\nbindnetaddr: 192.0.2.0\n}\n}\n", "node $id=\"3221225985\" n1\nnode $id=\"3221225986\" n2" },
        {
            "compatibility: whitetank\ntotem "
                + "{\ninterface {\nmember {\nmemberaddr: 192.0.2.1\n}\nmember {\nmemberaddr: 192.0.2.2\n}\n}\n}\n"
            + "amf {\nmode: disabled\n}\nservice {\nname: pacemaker\nver: 1\n}\n",
            "node n1\nnode n2"
        },
    };

    [Theory]
    [MemberData(nameof(Pairs))]
    public void Nodes_are_joined_with_their_addresses(string corosync, string crm)
    {
        var topology = Import(corosync, crm + "\nproperty no-quorum-policy=ignore").Topology;
        Assert.Equal(["n1 192.0.2.1", "n2 192.0.2.2"], topology.Nodes.Select(n => $"{n.Name} {n.Addresses.Single().Address}"));
        Assert.Equal((QuorumPolicy.TwoNode, NoQuorumPolicy.Stop), (topology.Quorum.Policy, topology.Quorum.NoQuorum));
    }

    [Fact]
    public void Each_link_is_a_path_and_the_key_is_not_shown()
    {
        var import = Import("totem {\ntoken: 8000\nkey: aHVudGVyMg==\nknet_ping_timeout: 9\n}\n"
            + NodeList("name: n1\nring0_addr: 192.0.2.1\nring1_addr: fd00::1", "name: n2\nring0_addr: 192.0.2.2\nring1_addr: fd00::2"),
                Pair);
        Assert.Equal(["lan", "ring1"], import.Topology.Paths.Select(p => p.Name));
        Assert.Equal(new NodeAddress("ring1", "fd00::2"), import.Topology.Nodes[1].Addresses[1]);
        Assert.Equal(17_600, import.Topology.Timing.DeadtimeMs);
        Assert.DoesNotContain(import.Report.Lines, l => l.Text.Contains("aHVud", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", 6_600)]
    [InlineData("totem {\ntoken: 1000\n}\n", 2_200)]
    [InlineData("totem {\ntoken: 5000\nconsensus: 20000\n}\n", 25_000)]
    public void Deadtime_is_the_silence_after_which_Pacemaker_reacts(string totem, int deadtimeMs) =>
        Assert.Equal(deadtimeMs, Import(ByAddress + totem, Pair).Topology.Timing.DeadtimeMs);

    [Fact]
    public void Addresses_that_the_files_lack_are_asked_for()
    {
        var files = new[] { Fixtures.File("crm.txt", Pair + "primitive a Dummy\n") };
        Assert.Contains(new PacemakerImport(files).Report.Questions, q => q.Key == "address.n2");
        var answered = new PacemakerImport(files, ("address.n1", "192.0.2.1"), ("address.n2", "192.0.2.2"));
        Assert.Equal("192.0.2.2", answered.Topology.Nodes[1].Addresses.Single().Address);
    }

    [Theory]
    [InlineData("quorum {\ndevice {\nmodel: net\nnet {\nhost: q\n}\n}\n}\n", "qdevice is missing")]
    [InlineData("quorum {\nlast_man_standing: 1\n}\n", "more than half")]
    [InlineData("totem {\ntokne: 1\n}\n", "tokne is not a corosync.conf keyword")]
    public void What_has_no_equivalent_is_a_warning(string text, string expected)
    {
        var import = Import(ByAddress + text, Pair);
        Assert.Equal(2, import.Topology.Nodes.Count);
        Assert.Contains(expected, import.Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public void A_remote_node_gets_no_vote() => Assert.Equal(
        [1, 1, 0], Import(ByAddress, Pair + "primitive far ocf:pacemaker:remote server=192.0.2.7").Topology.Nodes.Select(n => n.Votes));

    [Fact]
    public void Running_without_quorum_needs_fencing()
    {
        var import = PacemakerImport.Crm("property no-quorum-policy=ignore");
        Assert.Equal(NoQuorumPolicy.Stop, import.Topology.Quorum.NoQuorum);
        Assert.Contains("every node has a fence device", import.Warnings, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(PathKind.Broadcast, null, "192.0.2.0", false)]
    [InlineData(PathKind.Broadcast, "eth0", "192.0.2.0", true)]
    [InlineData(PathKind.Broadcast, null, "fd00::", true)]
    [InlineData(PathKind.Unicast, null, "192.0.2.0", true)]
    public void Only_a_broadcast_path_without_an_interface_has_a_network(PathKind kind, string? link, string network, bool refused)
    {
        var path = new HeartbeatPath { Name = "lan", Kind = kind, Interface = link, Network = network };
        Assert.Equal(refused, TopologyRules.Forbid(TopologyRules.Check(Import(ByAddress, Pair).Topology with { Paths = [path] })));
    }

    private static string NodeList(params string[] nodes) => $"nodelist {{\n{string.Concat(nodes.Select(n => $"node {{\n{n}\n}}\n"))}}}\n";

    private static PacemakerImport Import(string corosync, string crm) =>
        new([Fixtures.File("corosync.conf", corosync), Fixtures.File("crm.txt", crm)]);
}
