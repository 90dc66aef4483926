using ClusterPortal.Benchmarks.Failover;

namespace ClusterPortal.Benchmarks.Pauses;

/// <summary>A lab in which one contender serves the VIP, with its default timing.</summary>
internal sealed class Site(Contender contender) : IDisposable
{
    private IDisposable? _peer;

    public PauseLab Lab { get; private set; } = new(contender switch
    {
        Contender.SingleMachine => 1,
        Contender.VipPair or Contender.Keepalived => 2,
        _ => 3,
    });

    /// <value>How often a host has given up the VIP.</value>
    public int Removals => File.ReadLines(AddressLog).Count(line => line.StartsWith("Deleted", StringComparison.Ordinal));

    private string AddressLog => Lab.PathOf("addresses");

    public void Start()
    {
        foreach (var host in Lab.Network.Hosts)
            Lab.Run(host, $"ip -4 -oneline monitor address >>{AddressLog} 2>&1 &");
        switch (contender)
        {
            case Contender.SingleMachine: StartSingleMachine(); break;
            case Contender.VipPair or Contender.VipTrio: Lab.StartVip(); break;
            case Contender.Keepalived: StartKeepalived(); break;
            case Contender.Service: Lab.StartService(); break;
            case Contender.Pacemaker: StartPacemaker(); break;
        }

        Lab.WaitUntilCalm();
    }

    /// <returns>Null if the cluster does not settle. A new one then takes its place.</returns>
    public PauseCost? Suffer(Action<TestNetwork> pause)
    {
        try
        {
            return Lab.Suffer(pause);
        }
        catch (TimeoutException e)
        {
            Console.Error.WriteLine($"{contender}, last served by host {Lab.Client.Host}: {e.Message}");
            Console.Error.WriteLine((_peer as PacemakerNodes)?.Run("crm_mon -1 || true"));
            Dispose();
            Lab = new PauseLab(Lab.Network.Hosts.Count());
            Start();
            return null;
        }
    }

    public void Dispose()
    {
        Lab.Dispose();
        _peer?.Dispose();
    }

    private void StartSingleMachine()
    {
        Lab.LaunchServers();
        Lab.Run(1, $"ip address add {AgentCluster.Vip}/24 dev eth0");
        Lab.IsCalm = HasOneHolder;
    }

    private void StartKeepalived()
    {
        Lab.LaunchServers();
        _peer = new KeepalivedPair(Lab, [AgentCluster.Vip]);
        Lab.IsCalm = () => HasOneHolder() && Lab.Client.Host == 1;
    }

    private void StartPacemaker()
    {
        Tool.Run("cp", "-rLT", "/usr/lib/ocf", Lab.Service.OcfRoot);
        var nodes = new PacemakerNodes(Lab.Network, Lab.Service.OcfRoot, card: 0);
        _peer = nodes;
        nodes.Start();
        nodes.Run($"""
            cibadmin --create --scope resources --xml-text '<group id="served">
              <meta_attributes id="meta"><nvpair id="stay" name="resource-stickiness" value="1"/></meta_attributes>
              <primitive id="echo" class="ocf" provider="{EchoService.Provider}" type="{EchoService.Type}">
                <operations><op id="echo-monitor" name="monitor" interval="10s"/></operations>
              </primitive>
              <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
                <instance_attributes id="address"><nvpair id="ip" name="ip" value="{AgentCluster.Vip}"/></instance_attributes>
                <operations><op id="vip-monitor" name="monitor" interval="10s"/></operations>
              </primitive>
            </group>'
            """);
        Lab.IsCalm = () => HasOneHolder() && nodes.AreOnline() && nodes.AreIdle();
    }

    private bool HasOneHolder() =>
        Lab.Network.Hosts.Count(host => Lab.Run(host, $"ip address show to {AgentCluster.Vip}").Length > 0) == 1;
}

/// <summary>In the order of the table's columns.</summary>
internal enum Contender
{
    SingleMachine,
    VipPair,
    VipTrio,
    Keepalived,
    Service,
    Pacemaker,
}
