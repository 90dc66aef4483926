using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Tests.Databases;

/// <summary>
/// A model of PostgreSQL with one synchronous standby and a client's ledger, around the agent's own trackers and comparison. The attribute
/// table and the single primary are assumed here; the cluster's simulator tests those. Writes of the table are delayed, and a node that
/// stops loses those that it still had to make.
/// </summary>
internal sealed class ReplicatedLog
{
    private const string Clone = "db";

    private readonly HashSet<int> _acknowledged = [];
    private readonly HashSet<int> _givenUp = [];
    private AttributeTable _table;
    private Instant _now = new(0);
    private int _rows;
    private ulong _rounds;

    public ReplicatedLog(int nodes)
    {
        Copies = [.. Enumerable.Range(1, nodes).Select(n => new Copy($"db{n}"))];
        _table = new([.. Copies.Select(copy => new AttributeMember(copy.Node, 1, 1, 1, 0, Refused: false))], []);
        Copies.ForEach(Start);
        Enter(Copies[0], CopyRole.Primary);
        Settle();
    }

    public List<Copy> Copies { get; }

    public Copy? Primary => Copies.Find(copy => copy.Role == CopyRole.Primary);

    public int Acknowledged => _acknowledged.Count;

    public int Promotions { get; private set; }

    /// <value>A planted fault: it rewrites or drops what the agents store.</value>
    public Func<AttributeValue, AttributeValue> Tamper { get; set; } = value => value;

    public int Rewinds { get; private set; }

    public ulong Era { get; set; }

    public CopyComparison View => new(_table, Clone, Copies.ConvertAll(copy => copy.Node)) { Era = Era };

    public void Write() => Primary?.Log.Add(++_rows);

    /// <summary>As in PostgreSQL, a standby confirms an offset, whatever it has there.</summary>
    public void Replicate(Copy standby, int rows = 1_000)
    {
        if (Primary is not { } primary || standby.Role != CopyRole.Secondary || standby.IsCutOff)
            return;
        Assert.True(primary.Log.Take(standby.Log.Count).SequenceEqual(standby.Log), $"{standby.Node} has diverged, and confirms commits");
        standby.Log.AddRange(primary.Log.Skip(standby.Log.Count).Take(rows));
        standby.Forks = [.. primary.Forks.Where(fork => fork.Offset < (ulong)standby.Log.Count)];
        _acknowledged.UnionWith(standby.IsAsynchronous ? [] : standby.Log);
    }

    public void Start(Copy copy)
    {
        if (copy.Role != CopyRole.Stopped)
            return;
        if (View.FaultOf(copy.Node, Read(copy)) is not null)
        {
            copy.Tracker.Enter(CopyPhase.NeedsRebuild, Read(copy));
            Publish(copy);
            return;
        }

        Store(View.StartOf(copy.Node));
        Enter(copy, CopyRole.Secondary);
    }

    public void Stop(Copy copy) => Enter(copy, CopyRole.Stopped);

    public void Rebuild(Copy copy)
    {
        if (Primary is not { } primary || copy.Role != CopyRole.Stopped || View.FaultOf(copy.Node, Read(copy)) is null)
            return;
        (copy.Log, copy.Forks) = ([.. primary.Log], primary.Forks);
        Store(View.StartOf(copy.Node));
    }

    /// <summary>What an agent does unasked.</summary>
    public void Rewind(Copy copy)
    {
        if (copy.Role != CopyRole.Stopped || View.FaultOf(copy.Node, Read(copy)) is null || !View.MayRewind(copy.Node, Read(copy)))
            return;
        var dropped = copy.Log.Except(Primary!.Log).ToList();
        Assert.False(_acknowledged.Overlaps(dropped) || _givenUp.Overlaps(dropped), $"{copy.Node} rewinds acknowledged rows");
        Rebuild(copy);
        Rewinds++;
    }

    public void Accept(Copy copy)
    {
        Array.ForEach(View.Accept(copy.Node, Read(copy)), Store);
        _givenUp.UnionWith(_acknowledged.Except(copy.Log));
        _acknowledged.IntersectWith(copy.Log);
    }

    /// <summary>One step of a node's watch: it stores a write, or notes the table, or reads its server after that.</summary>
    public void Watch(Copy copy)
    {
        _now += TimeSpan.FromMilliseconds(400);
        if (copy.Unstored.TryDequeue(out var value))
            Store(value);
        else if (copy.Seen is null || copy.Seen.Record?.Floor.History != View.Record?.Floor.History)
            copy.Seen = View;
        else
            Look(copy, copy.Seen);
    }

    /// <param name="steps">The node loses power after so many.</param>
    /// <param name="fails">The server ends before it begins a history, and its agent withdraws the promotion.</param>
    public void TryPromote(Copy copy, int steps = int.MaxValue, bool fails = false)
    {
        if (Primary is not null || copy.Role != CopyRole.Secondary)
            return;
        _table = _table.With(new(new(AttributeScope.Step, "", Clone), $"{++_rounds} {(int)CopyAction.Promote} {(int)StepStage.Act}"));
        Copies.ForEach(one => Look(one, View));
        if (CopyRatings.Of(View, copy.Node, copy.Tracker.Facts.Phase, score: -1000, _rounds, isLate: true) is { Veto: null, Score: >= 0 })
        {
            List<Action> promotion = [.. Storing(View.Promote(copy.Node, Read(copy)))];
            promotion.AddRange(fails ? Storing(View.Withdraw(copy.Node, Read(copy))) : [Fork, Record]);
            promotion.Take(steps).ToList().ForEach(step => step());
            if (fails || steps < promotion.Count)
                Stop(copy);
        }

        _table = _table.With(new(new(AttributeScope.Step, "", Clone), Value: null));

        void Fork()
        {
            Assert.True(_acknowledged.IsSubsetOf(copy.Log), $"{copy.Node} is promoted without acknowledged rows");
            copy.Forks = [.. copy.Forks, Read(copy).Position];
            Enter(copy, CopyRole.Primary);
            Write(); // the end-of-recovery record
            Promotions++;
        }

        void Record()
        {
            Look(copy, View);
            while (copy.Unstored.TryDequeue(out var value))
                Store(value);
        }
    }

    /// <summary>Some seconds in which a client writes and nothing fails.</summary>
    public void Settle()
    {
        for (var i = 0; i < 20; i++)
        {
            Write();
            Copies.ForEach(copy => Replicate(copy));
            Copies.ForEach(Watch);
        }
    }

    public CopyReading Read(Copy copy) => new("shop", new($"{copy.Forks.Length + 1}", (ulong)copy.Log.Count))
    {
        Forks = copy.Forks,
        IsPrimary = copy.Role == CopyRole.Primary,
        IsStreaming = Primary is not null && !copy.IsCutOff,
        IsSynchronous = true,
        NeededStandbys = 1,
        ReadyStandbys = Copies.Count(Streams),
        Followers = [.. Copies.Where(Streams).Select(one => new Follower(one.Node, (ulong)one.Log.Count, !one.IsAsynchronous))],
    };

    private static bool Streams(Copy copy) => copy is { Role: CopyRole.Secondary, IsCutOff: false };

    private void Look(Copy copy, CopyComparison view)
    {
        copy.Seen = null;
        if (copy.Role == CopyRole.Stopped)
            return;
        copy.Unstored = new(copy.Tracker.Take(view, Read(copy), copy.Role == CopyRole.Primary, _now));
        Publish(copy);
        if (copy.Tracker.Facts.Phase == CopyPhase.NeedsRebuild)
            Stop(copy);
    }

    private void Enter(Copy copy, CopyRole role)
    {
        (copy.Role, copy.Seen, copy.Unstored) = (role, null, []);
        copy.Tracker.Enter(role == CopyRole.Stopped ? CopyPhase.Stopped : CopyPhase.Recovering);
        Publish(copy);
    }

    private void Publish(Copy copy) => Store(new CopyState(copy.Role) { Facts = copy.Tracker.Facts.ToText() }.ToValue(Clone, copy.Node));

    private IEnumerable<Action> Storing(IEnumerable<AttributeValue> values) => values.Select(value => (Action)(() => Store(value)));

    private void Store(AttributeValue value) => _table = _table.With(Tamper(value));

    internal sealed class Copy(string node)
    {
        public string Node => node;

        public CopyTracker Tracker { get; } = new(node);

        public CopyRole Role { get; set; }

        public List<int> Log { get; set; } = [];

        public LogPosition[] Forks { get; set; } = [];

        public bool IsCutOff { get; set; }

        public bool IsAsynchronous { get; set; }

        public CopyComparison? Seen { get; set; }

        public Queue<AttributeValue> Unstored { get; set; } = [];
    }
}
