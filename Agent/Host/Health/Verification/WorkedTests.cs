using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>Stores which tests have succeeded, so that a restart of the agent does not end an alarm.</summary>
internal sealed class WorkedTests
{
    private const char Separator = '\t';

    private readonly StateDirectory _state;
    private readonly Worker _disk;
    private volatile string[] _stored;
    private volatile string[] _wanted;
    private int _storing;

    public WorkedTests(StateDirectory state, Worker disk)
    {
        (_state, _disk) = (state, disk);
        _wanted = _stored = state.ReadWorkedTests() ?? [];
    }

    /// <summary>The path of each test by its key.</summary>
    public Dictionary<string, string> Read() =>
        _stored.OfType<string>().Select(line => line.Split(Separator)).Where(parts => parts.Length == 2)
        .DistinctBy(parts => parts[0], StringComparer.Ordinal).ToDictionary(parts => parts[0], parts => parts[1], StringComparer.Ordinal);

    /// <summary>It never waits for the disk. A write that fails is tried again at the next call.</summary>
    public void Keep(IEnumerable<TestedVip> vips)
    {
        _wanted = [.. vips.SelectMany(vip => vip.Records).Where(one => one.WorkedOver is not null)
            .Select(one => one.Key + Separator + one.WorkedOver)];
        if (!_wanted.SequenceEqual(_stored, StringComparer.Ordinal) && Interlocked.Exchange(ref _storing, 1) == 0)
            _disk.Post(Store);
    }

    private void Store()
    {
        Volatile.Write(ref _storing, 0);
        var lines = _wanted;
        try
        {
            _state.WriteWorkedTests(lines);
            _stored = lines;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // After a restart, these tests are then unverified until they succeed again.
        }
    }
}
