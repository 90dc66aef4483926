using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Simulation.Databases;

/// <summary>One node's PostgreSQL server and its disk. A row is a number, and a position counts rows.</summary>
internal sealed class SimulatedServer(Machine machine, SimulatedDatabase database)
{
    private (List<int> Log, LogPosition[] Forks, bool WasPrimary, bool WasShutDown)? _snapshot;
    private bool _isKilled;

    public Machine Machine => machine;

    public List<int> Log { get; private set; } = [0];

    public LogPosition[] Forks { get; private set; } = [];

    public bool WasPrimary { get; private set; } = machine.Index == 0;

    public bool WasShutDown { get; private set; } = true;

    public long Stamp { get; private set; }

    public string Identifier { get; private set; } = "shop";

    public Divergence Divergence { get; set; }

    public bool IsHalfRewound { get; private set; }

    /// <value>As a standby it has received the beginning of a record, which a crashed primary drops.</value>
    public bool EndsInsideRecord { get; set; }

    /// <value>The running server does not care, but no other starts, and every action of the OCF agent fails.</value>
    public bool HasMistypedSetting { get; set; }

    /// <value>The agent cannot read the server, and every action of the OCF agent fails.</value>
    public bool HasNoFreeConnection { get; set; }

    /// <value>As a standby it says that a promotion would end it, which is true.</value>
    public bool HasLowLimit { get; set; }

    public bool DiesInPromotion { get; set; }

    /// <value>ALTER SYSTEM is not allowed.</value>
    public bool RefusesSettings { get; set; }

    /// <value>Somebody has promoted the running standby. Only the server itself says so, and it gets no writes.</value>
    public bool IsStray { get; set; }

    public bool HasHungArchiver { get; set; }

    public bool WaitsForArchiver { get; set; }

    public bool IsCutOff { get; set; }

    /// <value>As a standby it stays connected, but so many rows behind.</value>
    public int Lag { get; set; }

    public SimulatedSetting Setting { get; } = new(machine);

    public bool IsFull { get; set; }

    public bool TurnsClientsAway { get; set; }

    /// <value>How long it takes to replay its log, and to start.</value>
    public TimeSpan Slowness { get; set; }

    /// <value>
    /// The OCF agent's next action with that verb does not end. A promotion still takes effect, some time after it was killed.
    /// </value>
    public string? HangsIn { get; set; }

    public Sickness Sickness { get; set; }

    /// <value>Its processes are stuck, until they are killed.</value>
    public bool Hangs { get; set; }

    /// <value>Nothing is written, and the running server cannot be ended. It still answers.</value>
    public bool HasHungDisk
    {
        get;
        set
        {
            field = value;
            if (!value && _isKilled && Runs)
                Crash();
        }
    }

    public Instant LogWrittenAt { get; set; } = Instant.Past;

    /// <value>Whether the agent's programs get an answer from it.</value>
    public bool CanBeAsked => Sickness == Sickness.None && !Hangs;

    public bool Runs => machine.Kernel.Services.Contains(database.Clone.Identity);

    public bool IsPrimary => machine.Kernel.Services.Contains(database.Role.Identity);

    private LogPosition Position => new($"{Forks.Length + 1}", (ulong)Log.Count);

    public void Start()
    {
        if (IsHalfRewound)
            throw new InvariantException($"{machine.Name} starts a half-rewound copy");
        machine.Kernel.Services.Add(database.Clone.Identity);
        Setting.Load();
        Hangs = false;
        _isKilled = false;
        (WasPrimary, WasShutDown, Stamp) = (false, false, Stamp + 1);
    }

    public void Promote()
    {
        database.CheckPromotion(this);
        machine.Kernel.Services.Add(database.Role.Identity);
        (Forks, WasPrimary) = ([.. Forks, Position], true);
        database.Write(this); // the end-of-recovery record
    }

    /// <summary>No client reaches it, and it ends before the cluster notices.</summary>
    public void PromoteByHand()
    {
        Crash();
        Forks = [.. Forks, Position];
        WasPrimary = true;
        database.Write(this);
    }

    public void CreateNewDatabase()
    {
        Identifier = machine.Name;
        WasPrimary = true;
        Stamp++;
    }

    public void ShutDown()
    {
        if (IsPrimary)
            database.Flush();
        WasShutDown |= Runs;
        Crash();
    }

    public void Crash()
    {
        IsStray = false;
        Hangs = false;
        _isKilled = false;
        machine.Kernel.Services.ExceptWith([database.Clone.Identity, database.Role.Identity]);
    }

    /// <returns>False: its processes end only when the disk is back.</returns>
    public bool Kill()
    {
        _isKilled = HasHungDisk && Runs;
        Hangs |= _isKilled;
        if (!_isKilled)
            Crash();
        return !Runs;
    }

    public void Replay() => (WasPrimary, WasShutDown, Stamp) = (false, true, Stamp + 1);

    /// <summary>Nothing happens to a copy that has diverged.</summary>
    public void Follow(SimulatedServer primary, int lag = 0)
    {
        if (HasHungDisk || !primary.Has(Log))
            return;
        LogWrittenAt = primary.Log.Count - lag > Log.Count ? machine.Now : LogWrittenAt;
        EndsInsideRecord = false;
        Log.AddRange(primary.Log.SkipLast(lag).Skip(Log.Count));
        Forks = [.. primary.Forks.Where(fork => lag == 0 || fork.Offset < (ulong)Log.Count)];
    }

    /// <summary>Each row is written once, after the ones before it.</summary>
    public bool Has(List<int> rows) => rows.Count <= Log.Count && Log[rows.Count - 1] == rows[^1];

    public void BeginRewind()
    {
        database.CheckRewind(this);
        IsHalfRewound = true;
        Divergence = Divergence.None;
        Log = [0];
    }

    public void Rebuild(SimulatedServer primary)
    {
        IsHalfRewound = false;
        Identifier = primary.Identifier;
        Divergence = Divergence.None;
        (Log, Forks, WasPrimary, WasShutDown, Stamp) = ([.. primary.Log], primary.Forks, false, false, Stamp + 1);
    }

    public void Repair()
    {
        HasHungDisk = false;
        Sickness = Sickness.None;
        Hangs = false;
        IsCutOff = false;
        Lag = 0;
        Setting.Delay = default;
        IsFull = false;
        Slowness = default;
        HangsIn = null;
        HasMistypedSetting = false;
        HasNoFreeConnection = false;
        HasLowLimit = false;
        DiesInPromotion = false;
        RefusesSettings = false;
        HasHungArchiver = false;
    }

    public void TakeSnapshot() => _snapshot = ([.. Log], Forks, WasPrimary, WasShutDown);

    public void RestoreSnapshot()
    {
        ((Log, Forks, WasPrimary, WasShutDown), _snapshot, Stamp) = (_snapshot!.Value, null, Stamp + 1);
        IsHalfRewound = false;
    }

    public CopyReading Read() => new(Identifier, EndsInsideRecord ? Position with { Offset = Position.Offset + 1 } : Position)
    {
        Applied = Position.Offset,
        Forks = Forks,
        IsPrimary = IsPrimary || IsStray,
        IsStreaming = database.Standbys.Contains(this),
        WriteObstacle = HasLowLimit && !IsPrimary ? Sentence.Verbatim("max_connections is too low") : null,
        TurnsClientsAway = TurnsClientsAway,
        WaitsForLog = HasHungDisk && IsPrimary && !database.IsIdle,
        IsSynchronous = Setting.IsOn,
        AppliesSettings = Setting.IsApplied,
        NeededStandbys = Setting.IsOn ? 1 : 0,
        ReadyStandbys = IsPrimary ? database.Standbys.Count() : 0,
        Followers = IsPrimary ? [.. database.Standbys.Select(one => new Follower(one.Machine.Name, (ulong)one.Log.Count))] : [],
    };
}
