using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Agent.Host.Peers.Heartbeat;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using Packet = ClusterPortal.Agent.Core.Model.Heartbeat;

namespace ClusterPortal.Agent.Host.Tests.Heartbeat;

/// <summary>Three members that get a new ring one after the other; the last one was away meanwhile.</summary>
public sealed class KeyRotationTests
{
    private static readonly Guid Cluster = Guid.NewGuid();
    private static readonly KeyRing Old = Samples.Keys();
    private static readonly KeyRing Both = new() { SendWith = 2, Keys = [Old.Keys[0], new HeartbeatKey(2, Samples.Keys().Keys[0].Secret)] };
    private static readonly KeyRing New = Both with { Keys = [Both.Keys[1]] };

    private readonly Roster _roster = new();
    private readonly PacketGate[] _members;

    public KeyRotationTests()
    {
        foreach (var name in (string[])["a", "b", "c"])
            _roster.Add(name);
        _members = [.. Enumerable.Range(0, 3).Select(_ => new PacketGate(Cluster, new HybridClock(TimeProvider.System), new AgentCounters()))];
        foreach (var member in _members)
            member.Use(Old);
    }

    [Fact]
    public void Everyone_understands_everyone_at_every_step()
    {
        AssertAllHearEachOther(within: 1);
        foreach (var member in _members)
        {
            member.Use(Both);
            AssertAllHearEachOther(within: 2); // a packet in the old key tells that it is still needed
        }

        AssertAllHearEachOther(within: 1);
        Assert.All(_members, member => Assert.Equal(1, member.Copies)); // all speak with the new one alone
        foreach (var member in _members)
        {
            member.Use(New);
            AssertAllHearEachOther(within: 1);
        }
    }

    // Everybody sends, then everybody has heard: in so many rounds at the latest.
    private void AssertAllHearEachOther(int within)
    {
        var heard = 0;
        for (var round = 0; round < within; round++)
        {
            heard = 0;
            for (var sender = 0; sender < _members.Length; sender++)
                heard += Send(sender);
        }

        Assert.Equal(6, heard);
    }

    private int Send(int sender)
    {
        var buffer = new byte[PacketSeal.MaxLength];
        var understood = new HashSet<int>();
        _members[sender].Encode(new Packet { Sender = sender, Incarnation = 7, Sequence = 1, Lease = TimeSpan.FromSeconds(2) }, _roster);
        for (var copy = 0; copy < _members[sender].Copies; copy++)
        {
            var length = _members[sender].Seal(0, copy, buffer);
            for (var other = 0; other < _members.Length; other++)
            {
                if (other != sender && _members[other].Open(buffer.AsSpan(0, length), _roster, out _) is not null)
                    understood.Add(other);
            }
        }

        return understood.Count;
    }
}
