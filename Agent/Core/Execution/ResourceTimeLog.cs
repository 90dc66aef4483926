using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>The measured start and stop times of a node's resources, from which a plan estimates downtime. Safe from any thread.</summary>
public sealed class ResourceTimeLog
{
    /// <summary>Beyond this, the resource that was measured longest ago is dropped.</summary>
    public const int Most = 256;

    private readonly Lock _writing = new();
    private volatile ResourceTime[] _times = [];

    /// <value>Newest first; null: none.</value>
    public IReadOnlyList<ResourceTime>? All => _times is [_, ..] times ? times : null;

    public void Started(string group, string resource, TimeSpan took) => Note(group, resource, time => time with { StartMs = Ms(took) });

    public void Stopped(string group, string resource, TimeSpan took) => Note(group, resource, time => time with { StopMs = Ms(took) });

    private static double Ms(TimeSpan time) => Math.Round(time.TotalMilliseconds, 1);

    private void Note(string group, string resource, Func<ResourceTime, ResourceTime> change)
    {
        lock (_writing)
        {
            var before = Array.Find(_times, time => time.Resource == resource) ?? new ResourceTime(resource, group, null, null);
            _times = [change(before with { Group = group }), .. _times.Where(time => time.Resource != resource).Take(Most - 1)];
        }
    }
}
