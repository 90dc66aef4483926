using ClusterPortal.Agent.Host.Platform.Storage;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.CutOver;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>How far the log of one VRRP process has been read, and what it has told.</summary>
/// <param name="Process">See <see cref="VrrpProcess.Key"/>.</param>
internal sealed record FollowedLog(string Process, VrrpLog Log, string Cursor, DateTimeOffset ReadAt);

/// <summary>
/// Follows the logs of keepalived's VRRP processes. A calm one logs nothing for months, so what it has told is kept in keepalived.json,
/// and outlasts both the journal's rotation and the agent's restart. For one thread at a time.
/// </summary>
internal sealed class KeepalivedLogs(StateDirectory state, TimeProvider time)
{
    private static readonly TimeSpan SaveEvery = TimeSpan.FromMinutes(1);

    /// <summary>After a longer pause between two readings, entries may have come and gone.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    private readonly string _path = Path.Combine(state.Path, "keepalived.json");

    /// <summary>The processes whose last reading was made by this agent, and has succeeded.</summary>
    private readonly HashSet<string> _current = new(StringComparer.Ordinal);
    private DateTimeOffset _savedAt;

    private List<FollowedLog> Logs => field ??= AtomicFile.ReadJson(_path, CutOverJson.Default.ListFollowedLog).Value ?? [];

    public bool Knows(VrrpProcess process) => Logs.Exists(one => one.Process == process.Key);

    /// <summary>Null: the journal cannot be read.</summary>
    public VrrpLog? Read(VrrpProcess process)
    {
        var now = time.GetUtcNow();
        var earlier = Logs.Find(one => one.Process == process.Key);
        var wasCurrent = _current.Remove(process.Key);
        var hasNoGap = earlier is not null
            && ((wasCurrent && now - earlier.ReadAt < LongestPause) || Journal.ReachesBackTo(earlier.ReadAt));
        var followed = hasNoGap ? earlier! : new FollowedLog(process.Key, new(), Cursor: "", now);
        if (Journal.Read([process.Id, process.Parent], followed.Cursor, line => followed.Log.Take(line, process.Id)) is not { } cursor)
            return null;
        Logs.RemoveAll(one => one.Process == process.Key);
        Logs.Add(followed with { Cursor = cursor, ReadAt = now });
        _current.Add(process.Key);
        if (!hasNoGap || (now - _savedAt).Duration() > SaveEvery)
            Save();
        return followed.Log;
    }

    public void KeepOnly(IEnumerable<VrrpProcess> living)
    {
        var keys = living.Select(process => process.Key).ToHashSet(StringComparer.Ordinal);
        Logs.RemoveAll(one => !keys.Contains(one.Process));
        _current.IntersectWith(keys);
    }

    /// <summary>Does nothing on a host where no log has been read.</summary>
    public void Save()
    {
        if (_current.Count == 0)
            return;
        _savedAt = time.GetUtcNow();
        try
        {
            AtomicFile.WriteJson(_path, Logs, CutOverJson.Default.ListFollowedLog);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next agent then knows only what the journal still has.
        }
    }
}
