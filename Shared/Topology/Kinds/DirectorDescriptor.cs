using ClusterPortal.Shared.Topology.Rules;

namespace ClusterPortal.Shared.Topology.Kinds;

internal sealed class DirectorDescriptor : ResourceDescriptor<DirectorResource>
{
    public override Dictionary<string, string> Fields => new(StringComparer.Ordinal)
    {
        ["DirectorResource.virtualServices"] = "The virtual services to balance. Empty: all of this group.",
        ["DirectorResource.syncDaemon"] = "IPVS connection synchronisation, so that connections survive a failover.",
        ["DirectorResource.drift"] =
            "How to treat manual changes to the IPVS table. repair: revert them. adopt: keep them. "
            + "ignore: keep and report them. Default: repair.",
        ["DirectorResource.conntrack"] =
            "Sets net.ipv4.vs.conntrack, which SNAT needs. Use it only with masq: behind a stateful firewall it stops gate and ipip. "
            + "Default: unchanged.",
        ["DirectorResource.timeouts"] =
            "How long IPVS remembers an idle connection. The values apply to all services of a node. Default: unchanged.",
        ["IdleTimeouts.tcpSeconds"] = "For an established TCP connection. Linux starts with 900. Default: unchanged.",
        ["IdleTimeouts.tcpFinSeconds"] = "For a TCP connection after a FIN. Linux starts with 120. Default: unchanged.",
        ["IdleTimeouts.udpSeconds"] = "For a UDP flow. Linux starts with 300. Default: unchanged.",
        ["SyncDaemon.interface"] = "The interface that carries the synchronisation messages.",
        ["SyncDaemon.syncId"] = "Separates clusters on one network: 0 to 255.",
        ["SyncDaemon.maxLength"] = "The size of one message in bytes. 0: derived from the interface's MTU.",
        ["SyncDaemon.group"] = "A multicast address. Default: 224.0.0.81.",
        ["SyncDaemon.port"] = "The UDP port. 0 means 8848.",
        ["SyncDaemon.ttl"] = "The time to live of the messages. 0 means 1.",
    };

    protected override ResourceTraits Traits(DirectorResource director) => ResourceTraits.NetworkOnly;

    protected override void Check(DirectorResource director, ClusterTopology topology, string at, Findings findings)
    {
        foreach (var (i, name) in director.VirtualServices.Index())
        {
            findings.Known($"{at}/virtualServices/{i}", name, findings.Index.Services, $"virtual service");
            if (findings.Index.DirectedTwice.Contains(name))
                findings.Error($"{at}/virtualServices/{i}", "duplicate-director", $"{name} is held by two directors.");
        }
        foreach (var timeout in director.Timeouts?.Each() ?? [])
        {
            if (timeout.Seconds is { } seconds)
                findings.Range($"{at}/timeouts/{timeout.Field}", seconds, 1, IdleTimeouts.MaxSeconds, " s");
        }
        if (director.SyncDaemon is not { } daemon)
            return;
        Names.Interface(daemon.Interface, at + "/syncDaemon/interface", findings);
        findings.Range(at + "/syncDaemon/syncId", daemon.SyncId, 0, 255);
        findings.Range(at + "/syncDaemon/maxLength", daemon.MaxLength, 0, 65_507);
        findings.Range(at + "/syncDaemon/port", daemon.Port, 0, 65_535);
        findings.Range(at + "/syncDaemon/ttl", daemon.Ttl, 0, 255);
        if (daemon.Group is not null)
            AddressForm.Check(daemon.Group, at + "/syncDaemon/group", findings);
    }

    protected override DirectorResource WithSecrets(DirectorResource director, SecretPlaces.Fields secrets) => director;

    protected override DirectorResource WithInterfaces(DirectorResource director, InterfaceNames names) =>
        director.SyncDaemon is { } daemon
            ? director with { SyncDaemon = daemon with { Interface = names.Of(daemon.Interface) } }
            : director;

    protected override ManualStep? Start(DirectorResource director) => null;

    protected override ManualStep? Stop(DirectorResource director) => null;
}
