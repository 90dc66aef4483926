using System.Globalization;
using System.Text;

namespace ClusterPortal.Shared.Ipvs;

/// <summary>What <c>ipvsadm -L</c> prints beside the table, to the byte: -c, --timeout, --daemon.</summary>
public static class IpvsadmTools
{
    /// <param name="engines">--persistent-conn: with the names and data of persistence engines.</param>
    public static string Connections(IEnumerable<IpvsConnection> connections, IpvsadmNames names, bool engines = false)
    {
        var text = new StringBuilder("IPVS connection entries\npro expire state       source             virtual            destination");
        text.Append(engines ? "        pe name          pe_data\n" : "\n");
        foreach (var c in connections)
        {
            IpvsProtocol? protocol = Enum.TryParse<IpvsProtocol>(c.Protocol, ignoreCase: true, out var known) ? known : null;
            string Name(System.Net.IPEndPoint at) => names.Endpoint(at.Address, (ushort)at.Port, protocol);
            var expires = string.Create(CultureInfo.InvariantCulture, $"{c.Expires / 60:00}:{c.Expires % 60:00}");
            text.Append(CultureInfo.InvariantCulture, $"{c.Protocol,-3} {expires,-6} {c.State,-11} {Name(c.Client),-18} {Name(c.Virtual),-18} ");
            // ipvsadm's columns of a line with an engine are narrower than its heading's.
            text.Append(engines && c.Engine?.Split(' ', 2) is [var engine, var data] ? $"{Name(c.Destination),-16} {engine,-18} {data}\n" : Name(c.Destination) + "\n");
        }

        return text.ToString();
    }

    public static string Timeouts(IpvsTimeouts timeouts)
    {
        return string.Create(CultureInfo.InvariantCulture, $"Timeout (tcp tcpfin udp): {timeouts.Tcp} {timeouts.TcpFin} {timeouts.Udp}\n");
    }

    public static string Daemons(IEnumerable<IpvsSyncDaemon> daemons)
    {
        var text = new StringBuilder();
        foreach (var d in daemons.OrderBy(d => d.State))
        {
            text.Append(CultureInfo.InvariantCulture, $"{(d.State is IpvsSyncState.Master ? "master" : "backup")} sync daemon (mcast={d.Interface}, syncid={d.SyncId}");
            if (d.MaxLength != 0)
                text.Append(CultureInfo.InvariantCulture, $", maxlen={d.MaxLength}");
            if (d.Group is not null)
                text.Append(CultureInfo.InvariantCulture, $", group={d.Group}");
            if (d.Port != 0)
                text.Append(CultureInfo.InvariantCulture, $", port={d.Port}");
            if (d.Ttl != 0)
                text.Append(CultureInfo.InvariantCulture, $", ttl={d.Ttl}");
            text.Append(")\n");
        }

        return text.ToString();
    }
}
