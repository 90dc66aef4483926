using static ClusterPortal.Benchmarks.Moves.TimedResources;

namespace ClusterPortal.Benchmarks.Moves;

/// <summary>The timed resources under Pacemaker, on the nodes a and b.</summary>
internal sealed class PacemakerPair : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly TestNetwork _network = new(hosts: 2);
    private readonly PacemakerNodes _nodes;

    public PacemakerPair()
    {
        Resources = new TimedResources(_folder["ocf"]);
        _nodes = new PacemakerNodes(_network, Resources.OcfRoot, card: 1);
    }

    public TimedResources Resources { get; }

    /// <summary>Returns when the resources run on a.</summary>
    public void Start()
    {
        _nodes.Start();
        var primitives = Names.Select(name => $"""<primitive id="{name}" class="ocf" provider="{Provider}" type="{TimedResources.Type}">"""
            + $"""<operations><op id="{name}-m" name="monitor" interval="{MonitorSeconds}s"/></operations></primitive>""");
        _nodes.Run($"""
            cibadmin --create --scope resources --xml-text '<group id="web">{string.Concat(primitives)}</group>'
            cibadmin --create --scope constraints --xml-text '<rsc_location id="home" rsc="web" node="a" score="100"/>'
            """);
        Resources.WaitUntilOn("a");
    }

    public void MoveTo(string node) => _nodes.Run($"crm_attribute --node a --name standby --update {(node == "a" ? "off" : "on")}");

    public void Dispose()
    {
        _network.Dispose();
        _nodes.Dispose();
        _folder.Dispose();
    }
}
