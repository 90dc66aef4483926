using System.Net;
using ClusterPortal.Agent.Linux.Ping;
using ClusterPortal.Agent.Linux.Reach;

namespace ClusterPortal.Agent.Linux.Tests;

public sealed class AddressTapTests
{
    [RootFact]
    public void It_notices_only_packets_for_its_address_that_are_sent_to_this_host()
    {
        using var hosts = new TwoHosts();
        var link = TwoHosts.Command("ip", $"-n {hosts.NodeName} -o link show eth0");
        var index = int.Parse(link.Split(':')[0], provider: null);
        foreach (var (here, elsewhere) in ((string, string)[])[("10.99.0.50", "10.99.0.51"), ("fd99::50", "fd99::1:0:50")])
        {
            using var tap = hosts.Node.Run(() => new AddressTap(index, IPAddress.Parse(here)));
            using var other = hosts.Node.Run(() => new AddressTap(index, IPAddress.Parse(elsewhere)));
            Send(elsewhere, "02:99:00:00:00:99");
            Send(here, "02:99:00:00:00:01");

            Wait.Until(tap.Drain, $"the packet for {here} arrives");
            Assert.False(tap.Drain());
            Assert.False(other.Drain());
        }

        void Send(string target, string mac)
        {
            var address = IPAddress.Parse(target);
            TwoHosts.Ip($"-n {hosts.ClientName} neigh replace {target} lladdr {mac} dev eth0 nud permanent");
            using var ping = hosts.Client.Run(() => new PingSocket(address.AddressFamily));
            ping.Send(address, 1, 1);
        }
    }
}
