using System.Globalization;
using System.Security.Cryptography;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.State;

/// <summary>
/// What the agent holds on disk and in use: identity, key ring, revision, standby. What is accepted is on disk before anyone acts on it;
/// what is refused changes nothing and is told. Safe from any thread.
/// </summary>
public sealed class AgentMemory
{
    private const int MostRetiredKeys = 16;

    private readonly StateDirectory _state;
    private readonly EventLog _events;
    private readonly Lock _lock = new();
    private bool _keysWritten = true;
    private ClusterTopology? _declared;

    public AgentMemory(StateDirectory state, AgentIdentity identity, EventLog events)
    {
        _state = state;
        Identity = identity;
        _events = events;
        LostEdits = new LostEdits(state.Standalone);
        Load();
    }

    public AgentIdentity Identity { get; }

    /// <summary>As it was at the start; null: none that could be read.</summary>
    public StatePersisted? Core { get; private set; }

    public KeyRing? Keys { get; private set; }

    /// <summary>The keys that left the ring last. They only serve to tell a node that still uses one that it is out.</summary>
    public IReadOnlyList<HeartbeatKey> RetiredKeys { get; private set; } = [];

    public RevisionEnvelope? Revision { get; private set; }

    /// <summary>The revision, unless it is only for watching: the portal's history has no such document to compare it with.</summary>
    public RevisionEnvelope? MemberRevision => Revision is { ForWatching: false } revision ? revision : null;

    public ClusterTopology? Topology { get; private set; }

    /// <summary>Hides the secrets of this revision and of earlier ones.</summary>
    public Redactor Redactor => _state.Secrets.Redactor;

    /// <summary>The members sign revisions themselves. An adoption ends that at once, before this process restarts.</summary>
    public bool IsStandalone => Identity.Portal is null && _state.Standalone.HasKey;

    public LostEdits LostEdits { get; }

    public bool Standby { get; private set; }

    /// <summary>Why the disk does not have the current <see cref="Standby"/>; null: it has.</summary>
    public string? StandbyRefusal { get; private set; }

    /// <summary>The same in two processes that hold the same revision, keys and standby.</summary>
    public string Summary => string.Create(CultureInfo.InvariantCulture,
        $"{Revision?.Hash} {Revision?.Number} {Revision?.OnTrial} {Standby} {Keys?.Generation} {Keys?.SendWith} ")
        + string.Join(',', Keys?.Keys.Select(key => key.Id) ?? []);

    /// <summary>The first eight bytes of a revision's hash, as packets carry it.</summary>
    public static ulong ShortHash(string hash) =>
        ulong.TryParse(hash.AsSpan(0, Math.Min(16, hash.Length)), NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var value) ? value : 0;

    /// <summary>Reads what is on disk.</summary>
    public void Load()
    {
        lock (_lock)
        {
            Keys = _state.ReadKeyRing();
            RetiredKeys = _state.ReadRetiredKeys() ?? [];
            Standby = _state.ReadStandby();
            LostEdits.Load();
            if (_state.ReadRevision() is { } revision)
                Take(revision, onDisk: true);
            _state.Secrets.Resume(_declared);
            Core = _state.ReadCore() is { } core ? Read(core) : null;
        }
    }

    /// <summary>Catches up with what another process wrote since <see cref="Load"/>, from the disk only if it has to.</summary>
    public void CatchUp(string? summary, CoreState? core)
    {
        if (summary != Summary)
            Load();
        else if (core is not null)
            Core = Read(core);
    }

    /// <summary>True: it is on disk and held from now on.</summary>
    public bool Accept(RevisionEnvelope revision)
    {
        lock (_lock)
            return Take(revision, onDisk: false);
    }

    /// <summary>For a revision that was fetched from a peer. True: it is held from now on, or the held one has a new number.</summary>
    public bool Accept(RevisionEnvelope offered, string sender)
    {
        lock (_lock)
        {
            if (!IsStandalone || Revision is not { } held || RevisionAcceptance.Judge(offered, held: null, Identity).Topology is null)
                return Take(offered, onDisk: false);
            try
            {
                return RevisionOrder.Choose(held, offered, Identity.Node, sender) is { } choice
                    && Take(choice.IsRenumbered ? _state.Standalone.SignAgain(choice.Next) : choice.Next, onDisk: false, choice);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException or CryptographicException)
            {
                return Refuse(offered, $"{e.Message}"); // the signing key is damaged, so another member has to sign
            }
        }
    }

    /// <summary>True: it is the one held, and no longer on trial.</summary>
    public bool Confirm(RevisionEnvelope revision)
    {
        lock (_lock)
        {
            if (Revision is not { OnTrial: true } held || revision.OnTrial || (revision.Number, revision.Hash) != (held.Number, held.Hash))
                return false;
            Revision = held with { OnTrial = false };
            try
            {
                _state.WriteRevision(Revision);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // After a restart the portal is asked again.
            }

            return true;
        }
    }

    /// <summary>True: it is to be used from now on. A disk that refuses keeps nobody from speaking with the others; it is asked again with the next ring.</summary>
    public bool Accept(KeyRing keys)
    {
        lock (_lock)
        {
            if (keys.Generation > 0 && keys.Generation < Keys?.Generation)
                return false; // retired keys never come back; a portal of the first release numbers none
            if (_keysWritten && Keys is { } held && (held.SendWith, held.Generation) == (keys.SendWith, keys.Generation)
                && held.Keys.SequenceEqual(keys.Keys))
                return false;
            Retire([.. Keys?.Keys.Except(keys.Keys) ?? []]);
            Keys = keys;
            try
            {
                _state.WriteKeyRing(keys);
                _keysWritten = true;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                _keysWritten = false;
            }

            return true;
        }
    }

    /// <summary>It takes effect even if the disk refuses, because a node with a bad disk must be able to give its groups up.</summary>
    public void SetStandby(bool standby)
    {
        lock (_lock)
        {
            Standby = standby;
            StoreStandby();
        }
    }

    /// <summary>Stores what the disk refused earlier, and renews the reserved space. On the thread that writes core.json.</summary>
    public void Maintain()
    {
        lock (_lock)
        {
            if (StandbyRefusal is not null)
                StoreStandby();
            _state.Reserve();
            _state.Secrets.Store();
        }
    }

    private void Retire(HeartbeatKey[] keys)
    {
        if (keys.Length == 0)
            return;
        HeartbeatKey[] retired = [.. RetiredKeys.Union(keys).TakeLast(MostRetiredKeys)];
        RetiredKeys = retired;
        try
        {
            _state.WriteRetiredKeys(retired);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // After a restart, only the portal can tell a node that has these keys.
        }
    }

    private void StoreStandby()
    {
        try
        {
            _state.WriteStandby(Standby);
            StandbyRefusal = null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            StandbyRefusal = _state.ReadStandby() == Standby ? null : e.Message;
        }
    }

    private StatePersisted Read(CoreState core) => new(core.TermCeiling, TimeSpan.FromMilliseconds(core.LongestPromiseMs))
    {
        Cluster = core.ClusterId,
        Grantees = core.Promised ?? [],
        Votes = core.Votes,
        GrantsUnknown = core.Forgetful,
        AbsentNodes = core.LastLives ?? [],
        Watchdogs = core.Watchdogs ?? [],
        Replicas = core.Replicas ?? [],
        Attributes = core.Attributes,
        RecordsUnknown = core.RecordsUnknown ?? false,
        PeerRecords = core.PeerRecords ?? [],
        Proven = core.Proven ?? [],
        Yields = core.Yields ?? [],
        Removed = core.Removed ?? [],
        Nodes = core.Nodes ?? [],
        Dismissal = core.DismissedAgent == Identity.AgentId ? core.Dismissal : null,
    };

    private bool Take(RevisionEnvelope revision, bool onDisk, RevisionChoice? choice = null)
    {
        var judged = RevisionAcceptance.Judge(revision, choice is null ? Revision : null, onDisk ? Identity.SignerOf(revision) : Identity);
        var refusal = judged.Refusal;
        if (refusal is null && judged.Topology is null)
            return false; // the one that is held
        try
        {
            if (refusal is null && !onDisk)
            {
                _state.Secrets.Follow(judged.Topology!);
                _state.WriteRevision(revision);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            refusal = $"it cannot be written: {e.Message}";
        }

        if (refusal is not null)
            return Refuse(revision, refusal);
        if (!onDisk && Revision is { } held && IsStandalone)
        {
            LostEdits.Note(choice?.Displaced ?? held, revision);
            if (held.Hash != revision.Hash)
                _state.Standalone.Keep(held);
            if (Keys is { } keys)
                _state.Standalone.RenewSecret(keys, revision);
        }

        (Revision, _declared) = (revision, judged.Topology);
        Topology = EnabledResources.Of(LocalInterfaces.On(judged.Topology!, Identity.Node));
        return true;
    }

    private bool Refuse(RevisionEnvelope revision, Sentence reason)
    {
        _events.Emit(EventKind.RevisionRefused, EventSeverity.Error,
            ("revision", revision.Number.ToString(CultureInfo.InvariantCulture)), ("reason", Sentence.Text(reason)));
        return false;
    }
}
