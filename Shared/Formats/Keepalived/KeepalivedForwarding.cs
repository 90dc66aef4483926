using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>The value of lvs_method: <c>NAT|DR|TUN [type ipip|gue port N|gre] [nocsum|csum|remcsum]</c>.</summary>
internal sealed record KeepalivedForwarding(ForwardingMethod Method, Tunnel? Tunnel = null)
{
    /// <summary>Null, with a warning, for an unknown method. keepalived knows them in capitals only.</summary>
    public static KeepalivedForwarding? Read(Statement statement)
    {
        if (statement.Value is not ("NAT" or "DR" or "TUN"))
        {
            statement.Line.Warning(statement.Column, WarningKind.AsBefore,
                $"keepalived supports only NAT, DR and TUN, and skips this line. So does the import; the default is NAT.");
            return null;
        }

        var method = statement.Value switch { "NAT" => ForwardingMethod.Masq, "DR" => ForwardingMethod.Gate, _ => ForwardingMethod.Ipip };
        statement.Line.Applied($"Forwarding {Words.Of(method)}.");
        if (method is not ForwardingMethod.Ipip)
            return new(method);
        var options = KeepalivedOptions.Read(statement, skip: 2, ["type", "port"]);
        var (type, port) = (options["type"] ?? "ipip", KeepalivedServers.Port(options["port"]) ?? 0);
        var checksum = options.Flag("remcsum") ? IpvsTunnelChecksum.Remote
            : options.Flag("csum") ? IpvsTunnelChecksum.Checksum : IpvsTunnelChecksum.None;
        if (type == "gue" && port > 0)
            return new(method, new Tunnel(IpvsTunnelType.Gue, port, checksum));
        if (type == "gre" && port == 0 && checksum is not IpvsTunnelChecksum.Remote)
            return new(method, new Tunnel(IpvsTunnelType.Gre, 0, checksum));
        if (type != "ipip" || port > 0 || checksum is not IpvsTunnelChecksum.None)
            statement.Line.Warning(statement.Column, $"These tunnel options do not fit together. As in keepalived, the tunnel is ipip.");
        return new(method);
    }
}
