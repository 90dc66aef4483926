using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Agent.Host.Platform.Storage;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.State;

/// <summary>The edits that lost after a split. They are reported until the next <c>apply</c>. Safe from any thread.</summary>
public sealed class LostEdits(StandaloneState state)
{
    private const int MostNamed = 8;

    private readonly Lock _lock = new();
    private volatile LostEdit[] _all = [];

    public IEnumerable<string> Warnings => _all.Select(lost => NodeWarning.Of(NodeWarning.RevisionReplaced, Describe(lost)));

    private string ListFile => Path.Combine(state.Folder, "lost.json");

    public void Load() => Access(() => _all = AtomicFile.ReadJson(ListFile, StateJson.Default.LostEditArray).Value ?? []);

    /// <exception cref="IOException">It could not be stored. This process reports it all the same.</exception>
    public void Add(LostEdit lost)
    {
        lock (_lock)
            Store([.. _all.Where(other => other.Number != lost.Number).Append(lost).TakeLast(StandaloneState.KeptRevisions)]);
    }

    /// <summary>Records what the winner lacks of the displaced revision, if anything.</summary>
    public void Note(RevisionEnvelope displaced, RevisionEnvelope winner) => Access(() =>
    {
        if (LostEdit.Of(displaced, winner, state.Earlier()) is not { } lost)
            return;
        Add(lost);
        AtomicFile.WriteJson(state.LostFileOf(lost.Number), displaced, ContractJson.Default.RevisionEnvelope);
    });

    /// <summary>An operator has applied this revision. What it has displaced itself is news to them, and stays.</summary>
    public void Settle(RevisionEnvelope applied) => Access(() =>
    {
        if (_all.Length > 0)
            Store(Array.FindAll(_all, lost => lost.WinnerHash == applied.Hash));
    });

    private static Sentence Describe(LostEdit lost)
    {
        if (lost.Changes is [])
            return $"{lost.Number}";
        var changes = string.Join(", ", lost.Changes.Count > MostNamed ? lost.Changes.Take(MostNamed).Append("…") : lost.Changes);
        return $"{lost.Number} (these changes are lost: {changes})";
    }

    private void Store(LostEdit[] all)
    {
        var settled = _all.Except(all).ToList();
        _all = all;
        AtomicFile.WriteJson(ListFile, all, StateJson.Default.LostEditArray);
        settled.ForEach(lost => File.Delete(state.LostFileOf(lost.Number)));
    }

    private void Access(Action action)
    {
        try
        {
            lock (_lock)
                action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            // A full disk must not keep the node on an old revision. This process still reports the loss.
        }
    }
}
