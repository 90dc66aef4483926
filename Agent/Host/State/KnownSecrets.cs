using ClusterPortal.Agent.Host.Platform.Storage;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.State;

/// <summary>secrets.json.</summary>
/// <param name="Since">See <see cref="KnownSecrets.Since"/>.</param>
/// <param name="Values">Newest first.</param>
internal sealed record StoredSecrets(DateTimeOffset Since, IReadOnlyList<string> Values);

/// <summary>
/// The secrets of the revisions that this node has held. They are stored because the journal outlives the agent, and a program may print
/// a former password long after the change. Safe from any thread; reading never waits for the disk.
/// </summary>
public sealed class KnownSecrets(string file, TimeProvider time)
{
    private readonly Lock _lock = new();
    private volatile Redactor _redactor = Redactor.None;
    private ClusterTopology? _held;
    private bool _unwritten;

    public Redactor Redactor => _redactor;

    /// <value>What was logged before may hold secrets that are not among these. Null: that is true of all that was logged.</value>
    public DateTimeOffset? Since { get; private set; }

    /// <summary>Writes nothing.</summary>
    /// <param name="held">The revision on disk; null: none.</param>
    public void Load(ClusterTopology? held)
    {
        lock (_lock)
        {
            var stored = AtomicFile.ReadJson(file, StateJson.Default.StoredSecrets).Value;
            var values = stored?.Values?.OfType<string>().ToList() ?? [];
            var current = held is null ? Redactor.None : Redactor.Of(held);
            _redactor = current.WithFormer(values.Concat(_redactor.Values));
            _held = held;
            // A secret that the file lacks came while nobody kept it, as under an older agent, and others may have come and gone.
            Since = stored?.Values is null || current.Values.Except(values, StringComparer.Ordinal).Any() ? null : stored.Since;
        }
    }

    /// <summary>For the agent's start: loads them, and keeps the list complete from now on.</summary>
    public void Resume(ClusterTopology? held)
    {
        lock (_lock)
        {
            Load(held);
            _unwritten = Since is null;
            Since ??= time.GetUtcNow();
            Store();
        }
    }

    /// <summary>Before the revision is stored or used.</summary>
    public void Follow(ClusterTopology next)
    {
        lock (_lock)
        {
            var known = _redactor.Values;
            if (_held is { } held && SecretPlaces.In(held, next) is var marked && marked.Count > SecretPlaces.In(held).Count)
            {
                // A parameter has become a secret, and nobody kept its earlier values.
                (Since, _unwritten) = (time.GetUtcNow(), true);
                _redactor = _redactor.WithFormer(marked.Select(secret => secret.Value));
            }

            (_redactor, _held) = (_redactor.Then(next), next);
            Keep(known);
        }
    }

    /// <summary>For resources that an older agent started with values of its own time.</summary>
    public void Include(IReadOnlyList<Group> started)
    {
        lock (_lock)
        {
            var known = _redactor.Values;
            _redactor = _redactor.WithFormer(Redactor.Of(new ClusterTopology { Name = "", Groups = started }).Values);
            Keep(known);
        }
    }

    /// <summary>Writes what the disk does not have yet. A refusal stops nothing: the next start finds the list incomplete.</summary>
    public void Store()
    {
        lock (_lock)
        {
            try
            {
                if (_unwritten && Since is { } since)
                    AtomicFile.WriteJson(file, new StoredSecrets(since, _redactor.Values), StateJson.Default.StoredSecrets);
                _unwritten = false;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // It stays unwritten until the next call.
            }
        }
    }

    private void Keep(IReadOnlyList<string> before)
    {
        _unwritten |= _redactor.Values.Except(before, StringComparer.Ordinal).Any();
        Store();
    }
}
