using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>What goes wrong with single resources and fence devices, and how long it takes, as somebody arranged it.</summary>
public sealed class Troubles
{
    private readonly Dictionary<(string Machine, string Resource), string> _starts = [];
    private readonly Dictionary<(string Machine, string Resource), string> _stops = [];
    private readonly HashSet<(string Machine, string Resource)> _ended = [];

    /// <value>Machines that no fence device can cut off.</value>
    public HashSet<string> Unfenceable { get; } = new(StringComparer.Ordinal);

    /// <value>Machines that reach no fence device.</value>
    public HashSet<string> WithoutDevices { get; } = new(StringComparer.Ordinal);

    /// <value>Machines that have seen a fence device report a running node as off.</value>
    public HashSet<string> Distrusting { get; } = new(StringComparer.Ordinal);

    /// <value>By group: whether too many clients use it now. A group stays listed, so that the agents go on looking.</value>
    public Dictionary<string, bool> Overloads { get; } = new(StringComparer.Ordinal);

    /// <value>The services of listed groups that answer nobody.</value>
    public HashSet<(string Machine, string Group)> Hanging { get; } = [];

    /// <value>Starts that succeed although the resource does not run afterwards.</value>
    public HashSet<(string Machine, string Resource)> EmptyStarts { get; } = [];

    /// <value>What a start or stop takes longer than usual.</value>
    public TimeSpan Takes { get; set; }

    /// <value>By resource: how much longer its start takes, whether it then succeeds or fails.</value>
    public Dictionary<string, TimeSpan> SlowStarts { get; } = new(StringComparer.Ordinal);

    public Dictionary<string, TimeSpan> SlowStops { get; } = new(StringComparer.Ordinal);

    /// <value>Null: no program's behaviour depends on its declaration.</value>
    public Func<Resource, ProgramBehaviour>? Behaviour { get; set; }

    /// <value>No machine has an interface of this name.</value>
    public string? MissingInterface { get; set; }

    /// <value>How long a probe takes, by machine; otherwise no time.</value>
    public Dictionary<string, TimeSpan> Probes { get; } = new(StringComparer.Ordinal);

    /// <value>How long a live migration takes at least.</value>
    public TimeSpan Migration { get; set; } = TimeSpan.FromMilliseconds(300);

    /// <value>Migrations fail at their very end, when the target has a whole copy.</value>
    public bool MigrationsFail { get; set; }

    /// <value>How long a fence device needs.</value>
    public TimeSpan Fencing { get; set; } = TimeSpan.FromSeconds(1);

    /// <value>Null: a fenced machine stays off, and one that its watchdog reset boots in 20 s. Else both boot again after this long.</value>
    public TimeSpan? RebootAfter { get; set; }

    public void FailStart(string machine, string resource, bool fails) => Set(_starts, (machine, resource), fails, "it would not start");

    public void FailStop(string machine, string resource, bool fails) => Set(_stops, (machine, resource), fails, "it would not stop");

    public string? Start(string machine, string resource) => _starts.GetValueOrDefault((machine, resource));

    public string? Stop(string machine, string resource) => _stops.GetValueOrDefault((machine, resource));

    /// <summary>It has ended by itself, so a probe proves it stopped even if its stop command fails.</summary>
    public void End(string machine, string resource) => _ended.Add((machine, resource));

    public bool HasEnded(string machine, string resource) => _ended.Contains((machine, resource));

    /// <summary>All is well again.</summary>
    public void Clear()
    {
        _starts.Clear();
        _stops.Clear();
        _ended.Clear();
        SlowStarts.Clear();
        SlowStops.Clear();
        EmptyStarts.Clear();
        Unfenceable.Clear();
        WithoutDevices.Clear();
        Distrusting.Clear();
        MigrationsFail = false;
    }

    private static void Set(Dictionary<(string, string), string> troubles, (string, string) where, bool fails, string error)
    {
        if (fails)
            troubles[where] = error;
        else
            troubles.Remove(where);
    }
}
