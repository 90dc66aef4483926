using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>Keeps IPVS's idle timeouts as declared, and restores each one's earlier value when it is no longer declared.</summary>
internal sealed class TimeoutKeeper(IIpvs ipvs, DirectorMemory memory)
{
    /// <returns>What others had changed.</returns>
    /// <exception cref="IOException">The disk refuses to record the earlier values, so nothing is changed.</exception>
    public IReadOnlyList<Sentence> Keep(IdleTimeouts timeouts)
    {
        var held = memory.Notes.Timeouts;
        if (timeouts == IdleTimeouts.None && held.Count == 0)
            return [];
        if (!ipvs.Available)
            return []; // the director reports that itself

        var drift = new List<Sentence>();
        var found = ipvs.Timeouts();
        var wanted = new IpvsTimeouts(
            Choose("tcp", timeouts.TcpSeconds, found.Tcp, drift),
            Choose("tcpfin", timeouts.TcpFinSeconds, found.TcpFin, drift),
            Choose("udp", timeouts.UdpSeconds, found.Udp, drift));
        memory.Write();
        if (wanted != found)
            ipvs.SetTimeouts(wanted);
        foreach (var restored in held.Keys.Where(name => held[name].Declared is null).ToList())
            held.Remove(restored);
        memory.Write();
        return drift;
    }

    /// <summary>The seconds that one timeout should have. When it is first declared, this records what it had.</summary>
    private uint Choose(string name, int? declared, uint found, List<Sentence> drift)
    {
        var record = memory.Notes.Timeouts.GetValueOrDefault(name);
        if (record is null && declared is null)
            return found;
        if (declared is not null && record?.Declared == declared && found != declared)
            drift.Add($"the {name} timeout is {found} s, expected {declared} s");
        var before = record?.Before ?? found;
        memory.Notes.Timeouts[name] = new HeldTimeout(before, declared);
        return (uint?)declared ?? before;
    }
}
