using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Shared.Contracts;
using FsCheck;
using FsCheck.Fluent;

namespace ClusterPortal.Agent.Core.Tests.Wire;

/// <summary>Heartbeats for tests: arbitrary ones, and those of the published vectors.</summary>
internal static class Packets
{
    public static Roster Roster(int nodes)
    {
        var roster = new Roster();
        for (var i = 1; i <= nodes; i++)
            roster.Add($"host{i}");
        return roster;
    }

    /// <summary>What a node says first: it has heard nobody.</summary>
    public static Heartbeat First => new()
    {
        Sender = 0,
        Incarnation = 0x0123456789ABCDEF,
        Sequence = 1,
        Revision = 1,
        RevisionHash = 0xFEDCBA9876543210,
        Lease = TimeSpan.FromSeconds(2),
        Up = NodeSet.Of(0),
        Partition = NodeSet.Of(0),
    };

    /// <summary>A coordinator in the middle of a takeover.</summary>
    public static Heartbeat Takeover
    {
        get
        {
            var view = new View(new ViewId(7, 1, 0x1111111111111111), NodeSet.Of(1).With(2));
            return new Heartbeat
            {
                Sender = 1,
                Incarnation = 0x1111111111111111,
                Sequence = 300,
                Revision = 42,
                RevisionHash = 0xA1B2C3D4E5F60718,
                Lease = TimeSpan.FromMilliseconds(300),
                HighestTerm = 7,
                Accepted = view,
                Proposed = view,
                Up = view.Members,
                Partition = view.Members,
                Standby = true,
                PingScore = -1,
                ReachesPing = true,
                Votes = new VoteState(262_144, Rule(41, (0, 1), (1, 1), (2, 1)), PendingTerm: 7, Rule(42, (1, 1), (2, 2))),
                VotesClosed = true,
                Echoes = [new Echo(0, 0x2222222222222222, 290, Granted: false, TimeSpan.FromMilliseconds(310), 0), new Echo(2, 0x3333333333333333, 301, Granted: true, TimeSpan.FromMilliseconds(12), 0b11)],
                OpenGrants = [new OpenGrant(0, TimeSpan.FromMilliseconds(16))],
                Groups = [new GroupEntry("vip", GroupState.Stopped, 6, 3, 1)],
                Orders = [new Order("vip", 4, 2) { Hash = 0xDEADBEEF }, new Order("虚拟", 1, -1)],
            };
        }
    }

    /// <summary>The additions with the tags 1 to 3.</summary>
    public static Heartbeat Additions => new()
    {
        Sender = 0,
        Incarnation = 0x0123456789ABCDEF,
        Sequence = 2,
        Revision = 1,
        RevisionHash = 0xFEDCBA9876543210,
        Lease = TimeSpan.FromSeconds(2),
        Up = NodeSet.Of(0).With(1),
        Partition = NodeSet.Of(0),
        Groups = [new GroupEntry("vip", GroupState.Stopped, 0, 0, 0), new GroupEntry("db", GroupState.Stopped, 0, 0, 0)],
        LongestGrant = TimeSpan.FromSeconds(10),
        Moves = [new MoveEntry("db", 300, 1), new MoveEntry("vip", 1, -1)],
        Fenced = [new FenceEntry(1, 0x2222222222222222, Off: true, TimeSpan.FromMilliseconds(1_500))],
    };

    /// <summary>The same, polling host2.</summary>
    public static Heartbeat Poll => Additions with { Polls = NodeSet.Of(1) };

    /// <summary>The same, with the boot of its kernel.</summary>
    public static Heartbeat Boot => Poll with { Boot = uint.MaxValue };

    public static Heartbeat Release => First with { LeaseReleased = true };

    private static FenceOrder OrderToFence(Echo echo, int deputy) =>
        new(echo.Peer, echo.Incarnation, (FenceReason)(echo.Sequence % 4), deputy, echo.Sequence);

    private static QuorumRule Rule(long revision, params (int Node, int Votes)[] voters) => new(revision, QuorumTraits.None, 0, voters);

    private static Gen<QuorumRule> Rules(int nodes) =>
        from votes in Gen.Choose(0, 100).ArrayOf(nodes)
        from traits in Gen.Choose(0, 7)
        from elsewhere in Gen.Choose(0, 3)
        select new QuorumRule(votes.Sum(), (QuorumTraits)traits, elsewhere, votes.Select((count, node) => (node, count)).ToList());

    public static Gen<Heartbeat> Any(int nodes) =>
        from parts in
            from sender in Gen.Choose(0, nodes - 1)
            from up in Sets(nodes)
            from partition in Sets(nodes)
            from accepted in Views(nodes)
            from proposed in Gen.OneOf(Gen.Constant(accepted), Views(nodes))
            select (sender, up, partition, accepted, proposed)
        from numbers in ArbMap.Default.GeneratorFor<ulong>().ArrayOf(5)
        from small in ArbMap.Default.GeneratorFor<short>()
        from lease in Durations
        from agreed in Rules(nodes)
        from pending in Gen.OneOf(Gen.Constant((QuorumRule?)null), Rules(nodes).Select(rule => (QuorumRule?)rule))
        from echoes in Some(nodes, peer =>
            from incarnation in ArbMap.Default.GeneratorFor<ulong>()
            from sequence in ArbMap.Default.GeneratorFor<ulong>()
            from supported in ArbMap.Default.GeneratorFor<bool>()
            from held in Durations
            from paths in ArbMap.Default.GeneratorFor<byte>()
            select new Echo(peer, incarnation, sequence, supported, held, paths))
        from promises in Some(nodes, peer => from left in Durations select new OpenGrant(peer, left))
        from groups in Some(5, i =>
            from state in Gen.Elements(Enum.GetValues<GroupState>())
            from term in ArbMap.Default.GeneratorFor<ulong>()
            from number in ArbMap.Default.GeneratorFor<uint>()
            from fails in Gen.Choose(0, int.MaxValue)
            from eligibility in Eligibilities
            let migration =
                (MigrationState)(fails % 5) is not MigrationState.None and var part ? new MigrationEntry(part, number) : default
            select new GroupEntry($"group{i}", state, term, number, fails)
            {
                Hash = number,
                Eligibility = eligibility,
                Migration = migration,
                Restarting = fails % 3 == 1,
                LacksLink = fails % 5 == 2,
                Proven = fails % 5 == 2 ? (uint)fails : 0,
                ResumesUnedited = fails % 11 == 3,
                StagesOn = fails % 7 == 1 ? parts.sender : null,
                Probe = fails % 4 == 3 ? default : new ProbeEntry((ProbeState)(fails % 4), number, fails & ProbeEntry.AllCopies),
            })
        from orders in Some(7, i => from number in ArbMap.Default.GeneratorFor<uint>() from target in Gen.Choose(-1, nodes - 1) select new Order($"group{i}", number, target) { Hash = number })
        select new Heartbeat
        {
            Sender = parts.sender,
            Incarnation = numbers[0],
            Sequence = numbers[1],
            Revision = (long)(numbers[2] >> 1),
            RevisionHash = numbers[3],
            HighestTerm = numbers[4],
            Lease = lease,
            Up = parts.up,
            Partition = parts.partition,
            Accepted = parts.accepted,
            Proposed = parts.proposed,
            Standby = small % 2 == 0,
            FenceMe = small % 3 == 0,
            ShutDown = small % 7 == 0,
            Watchdog = small % 5 == 0 ? lease : TimeSpan.Zero,
            PingScore = small,
            ReachesPing = small % 7 == 0,
            Votes = new VoteState(numbers[4], agreed, pending is null ? 0 : numbers[3] | 1, pending),
            VotesClosed = small % 11 == 0,
            Echoes = [.. echoes],
            OpenGrants = [.. promises],
            Groups = [.. groups],
            Orders = [.. orders],
            LongestGrant = small % 13 == 0 ? lease : TimeSpan.Zero,
            Standstill = small % 9 == 0 ? lease : TimeSpan.Zero,
            Moves = [.. groups.Where((_, i) => i % 2 == small % 2).Select(word => new MoveEntry(word.Group, word.ObeyedTerm, echoes.Length > 0 ? echoes[0].Peer : -1))],
            Fenced = small % 5 == 0 ? [.. echoes.Select(echo => new FenceEntry(echo.Peer, echo.Incarnation, echo.Granted, echo.Held))] : [],
            FenceOrders = small % 7 == 0 ? [.. echoes.Select(echo => OrderToFence(echo, deputy: echoes[0].Peer))] : [],
            Replicas = [.. numbers.Take(Math.Abs(small % 6)).Select(Replica)],
            Attributes = small % 4 == 0 ? Attributes(numbers[0], numbers[1]) : null,
            Watchdogs = small % 3 == 0 && lease > TimeSpan.Zero ? [new("absent", lease), new("away", HeartbeatCodec.MaxDuration)] : [],
            Polls = parts.up & parts.partition,
            Boot = (uint)numbers[1],
            LongestStop = small % 7 == 0 ? lease : TimeSpan.Zero,
            LeaseReleased = (numbers[1] & 1) != 0,
            AcceptsRelease = (numbers[1] & 2) != 0,
        };

    private static ReplicaEntry Replica(ulong number, int place) => number % 4 == 0
        ? new(ReplicaRecord.None($"disk{place}"), Stored: true)
        : new(new ReplicaRecord($"disk{place}", number, number / 2, "host1", ["host1", "host2"])
        {
            Data = number % 4 == 1 ? null : new([.. Enumerable.Repeat(~number, place)], (uint)number, Lost: number % 4 == 2)
            {
                Provisional = place > 2,
            },
        }, Stored: place % 2 == 0);

    public static Gen<NodeSet> Sets(int nodes) =>
        from bits in ArbMap.Default.GeneratorFor<ulong>() select new NodeSet(nodes == 64 ? bits : bits & ((1UL << nodes) - 1));

    private static Gen<Eligibility> Eligibilities => Gen.OneOf(
        Gen.Constant(default(Eligibility)),
        from state in Gen.Elements(Enum.GetValues<EligibilityState>())
        from weight in Gen.Choose(-Eligibility.MostWeight, Eligibility.MostWeight)
        from cause in Gen.Choose(0, Eligibility.MostCause)
        select new Eligibility(state, weight, cause));

    private static Gen<TimeSpan> Durations =>
        Gen.OneOf(Gen.Constant(TimeSpan.Zero), Gen.Choose(0, int.MaxValue).Select(ticks => new TimeSpan(ticks)), Gen.Constant(HeartbeatCodec.MaxDuration));

    private static Gen<View> Views(int nodes) => Gen.OneOf(
        Gen.Constant(View.None),
        from term in ArbMap.Default.GeneratorFor<ulong>()
        from proposer in Gen.Choose(0, nodes - 1)
        from incarnation in ArbMap.Default.GeneratorFor<ulong>()
        from members in Sets(nodes)
        select new View(new ViewId(term | 1, proposer, incarnation), members));

    /// <summary>For some of the numbers below the count, in any order, what they generate.</summary>
    private static Gen<T[]> Some<T>(int count, Func<int, Gen<T>> generate) =>
        from shuffled in Gen.Shuffle(Enumerable.Range(0, count).ToArray())
        from take in Gen.Choose(0, count)
        from items in Gen.CollectToArray(shuffled.Take(take), generate)
        select items;

    private static string Text(ReplicaRecord record) =>
        $"{record.Disk} {record.Term} {record.Number} {record.Writer} {string.Join(',', record.Current)} "
        + $"{record.Data?.Since} {record.Data?.Lost} {record.Data?.Provisional} {string.Join(',', record.Data?.Generations ?? [])}";

    private static string Text(QuorumRule? rule) =>
        rule is null ? "none" : $"{rule.Revision} {rule.Traits} {rule.UnknownVotes} {string.Join(',', Enumerable.Range(0, 64).Select(rule.VotesOf))}";

    /// <summary>Every value as text, so that a difference can be read.</summary>
    public static string Text(Heartbeat packet) => string.Join('\n',
        $"{packet.Sender} {packet.Incarnation:x} {packet.Sequence} {packet.Revision} {packet.RevisionHash:x} {packet.Lease.Ticks} {packet.HighestTerm}",
        $"{packet.Accepted} {packet.Proposed} {packet.Up} {packet.Partition} {packet.Standby} {packet.FenceMe} {packet.ShutDown} {packet.Watchdog.Ticks} {packet.PingScore}",
        $"{packet.ReachesPing} {packet.Votes.Since} {Text(packet.Votes.Agreed)} {packet.Votes.PendingTerm} {Text(packet.Votes.Pending)} {packet.VotesClosed}",
        string.Join(' ', packet.Echoes),
        string.Join(' ', packet.OpenGrants),
        $"{packet.LeaseReleased} {packet.AcceptsRelease}",
        string.Join(' ', packet.Groups),
        string.Join(' ', packet.Orders),
        System.Text.Json.JsonSerializer.Serialize(packet.Attributes),
        string.Join(' ', packet.Replicas.Select(entry => Text(entry.Record) + entry.Stored)),
        string.Join(' ', packet.Watchdogs),
        $"{packet.LongestGrant.Ticks} {packet.LongestStop.Ticks} {packet.Standstill.Ticks}",
        string.Join(' ', packet.FenceOrders),
        $"{string.Join(' ', packet.Moves)} {string.Join(' ', packet.Fenced)} {packet.Polls} {packet.Boot}");

    private static AttributeEntry Attributes(ulong number, ulong bits)
    {
        var value = new AttributeValue(new((AttributeScope)(bits % 5), Bit(0) ? "" : "节点", "name"), new('é', (int)(number % 200)), Bit(1));
        var table = new AttributeTable([new("absent", (uint)bits, number, bits, number, Bit(2))], [value, value with { Value = "" }]);
        return new(new(number, bits, Bit(3) ? table : null), Bit(4), Bit(5), Bit(6) ? new(number, value with { Value = null }) : null)
        {
            KnowsCommitDefault = Bit(7),
        };

        bool Bit(int place) => ((bits >> place) & 1) != 0;
    }
}
