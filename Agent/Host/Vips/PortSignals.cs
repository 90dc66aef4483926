using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Signals;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Tells the record of downtime that a switch port is silent, which begins seconds before a group fails for it. That is only a doubt,
/// so it counts as an outage only together with a move.
/// </summary>
internal sealed class PortSignals(SignalLog log)
{
    /// <param name="lastSample">When the ports last were as the previous call has said, or else worked.</param>
    public void Sample(IReadOnlyList<ProbedPort> ports, ClusterTopology topology, Instant lastSample, Instant now)
    {
        var cutOff = ports.Where(port => port.State.IsSilent).SelectMany(port => port.Link.Vips).ToHashSet();
        foreach (var group in topology.Groups)
        {
            var isCutOff = cutOff.Overlaps(group.Resources.OfType<IpResource>().Select(vip => IPAddress.Parse(vip.Address)));
            var key = new SignalKey(Signal.Works, log.Node, Subjects.Group(group.Name), SignalKey.SwitchPort);
            log.Note(key, isCutOff ? SignalValue.Doubtful : SignalValue.Good, lastSample, now);
        }

        log.Flush(now);
    }

    /// <summary>Ends the doubts of an earlier process, and those about groups that are gone.</summary>
    public void Retire(Instant now) => log.Retire(key => key.Part == SignalKey.SwitchPort, now);
}
