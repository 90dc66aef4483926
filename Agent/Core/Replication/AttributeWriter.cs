using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;

namespace ClusterPortal.Agent.Core.Replication;

/// <summary>The coordinator's part: it writes each next table from the members' requests.</summary>
internal sealed class AttributeWriter(
    StepContext step, ClusterConfig cluster, LocalNode self, uint boot, PeerTable peers, ViewAgreement views, CloneSequencer sequencer)
{
    /// <summary>Bounds the heartbeats and disk writes that an OCF agent in a loop can cause.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    private Instant _nextWrite = Instant.Past;

    /// <summary>Only in an installed view that this node coordinates. Returns when it has to be called again.</summary>
    public Instant Advance(AttributeRegister register, bool isCommitted, AttributeRequest? own)
    {
        if (!register.IsOfThisView && register.HasReadLatest && !register.HasMemberWithoutEntry
            && register.Read() is { Table: { } latest } record && record.Term < views.Accepted.Id.Term)
            register.Write(ForThisView(latest));
        if (!isCommitted || step.Now < _nextWrite)
            return _nextWrite;
        var table = register.Table;
        foreach (var member in views.Accepted.Members)
        {
            var packet = member == cluster.Self ? null : peers[member].Last;
            var request = packet is null ? own : packet.Attributes?.Write;
            table = Apply(table, cluster.Name(member), packet?.Incarnation ?? self.Incarnation, request);
        }

        table = sequencer.Advance(table, register.NextNumber, out var wakeAt);
        if (!ReferenceEquals(table, register.Table))
        {
            register.Write(table);
            _nextWrite = step.Now + Interval;
        }

        return wakeAt;
    }

    /// <summary>A transient attribute of an absent node ends at once.</summary>
    private static AttributeTable Apply(AttributeTable table, string node, ulong incarnation, AttributeRequest? request)
    {
        if (request is not { Change: { } change } || table.Member(node) is not { } row
            || (row.Incarnation, row.Applied) == (incarnation, request.Id))
            return table;
        var changed = change.Key.EndsWithNode && table.Member(change.Key.Node) is null ? table : table.With(change);
        var answered = row with { Incarnation = incarnation, Applied = request.Id, Refused = !changed.IsWithinLimits };
        return (answered.Refused ? table : changed) with { Members = [.. table.Members.Select(one => one == row ? answered : one)] };
    }

    /// <summary>Without the transient attributes of the nodes that have left or rebooted.</summary>
    private AttributeTable ForThisView(AttributeTable table)
    {
        var (members, term) = (new List<AttributeMember>(), views.Accepted.Id.Term);
        foreach (var member in views.Accepted.Members)
        {
            var (name, itsBoot) = (cluster.Name(member), member == cluster.Self ? boot : peers[member].Last!.Boot);
            members.Add(table.Member(name) is { } row && row.Boot == itsBoot ? row : new(name, itsBoot, term, 0, 0, Refused: false));
        }

        return new(members,
            [.. table.Values.Where(value => !value.Key.EndsWithNode || members.Exists(m => m.Node == value.Key.Node && m.Since < term))]);
    }
}
