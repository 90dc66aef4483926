using System.Text.Json;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Configuration;

/// <summary>
/// The groups of this node's recent revisions. Exclusivity applies to a resource's identity, not to a group's name: a member with an older
/// revision may run an address under another name.
/// </summary>
internal sealed class RevisionHistory
{
    private const int Kept = 16;

    private readonly SortedDictionary<long, Dictionary<string, (Group Group, uint Hash)>> _revisions = [];

    public void Add(long revision, IReadOnlyList<Group> groups)
    {
        var byName = _revisions[revision] = new(StringComparer.Ordinal);
        foreach (var group in groups)
            byName.TryAdd(group.Name, (group, GroupHash.Of(group.Resources)));
        if (_revisions.Count > Kept)
            _revisions.Remove(_revisions.Keys.First());
    }

    public bool Knows(long revision) => _revisions.ContainsKey(revision);

    /// <summary>The group has the same resources in both revisions; false if one of them is unknown.</summary>
    public bool Same(long a, long b, string group) =>
        a == b || (Find(a, group) is { } one && Find(b, group) is { } other && SameRun(one.Resources, other.Resources));

    /// <summary>The resources that a member runs under this name; null if no known revision matches its hash.</summary>
    public IReadOnlyList<Resource>? ResourcesOf(GroupEntry running)
    {
        foreach (var groups in _revisions.Values)
        {
            if (groups.TryGetValue(running.Group, out var known) && known.Hash == running.Hash)
                return known.Group.Resources;
        }

        // It may wait for appended resources for as long as a maintenance lasts. The whole group covers what it runs of it.
        foreach (var groups in _revisions.Values)
        {
            if (groups.TryGetValue(running.Group, out var known) && GroupHash.IsOfPrefix(running.Hash, known.Group.Resources))
                return known.Group.Resources;
        }

        return null;
    }

    /// <summary>
    /// A running group needs no restart for the difference: tables and checks follow by themselves, and timeouts count from the next
    /// action.
    /// </summary>
    public static bool SameRun(IReadOnlyList<Resource> a, IReadOnlyList<Resource> b) =>
        ReferenceEquals(a, b) || a.Select(AsRun).SequenceEqual(b.Select(AsRun), StringComparer.Ordinal);

    public static bool SameDeclarations(IEnumerable<Resource> a, IEnumerable<Resource> b) =>
        a.Select(Json).SequenceEqual(b.Select(Json), StringComparer.Ordinal);

    private static string Json(Resource resource) => JsonSerializer.Serialize(resource, ContractJson.Default.Resource);

    public Group? Find(long revision, string group) =>
        _revisions.TryGetValue(revision, out var groups) && groups.TryGetValue(group, out var known) ? known.Group : null;

    private static string AsRun(Resource resource) => resource switch
    {
        DirectorResource => resource.Identity,
        IpResource ip => $"{ip.Identity}/{ip.PrefixLength} {ip.Device} {ip.Label} {ip.Broadcast} "
            + $"{ip.Interface} {ip.VirtualMac?.Address} {ip.OnEveryMember}{(ip.TrackCarrier == false ? " untracked" : "")}",
        OcfResource { SecretParameters: not null } ocf => AsRun(ocf with { SecretParameters = null }),
        OcfResource { NotifyTimeoutMs: not null } ocf => AsRun(ocf with { NotifyTimeoutMs = null }),
        OcfResource { CommitAlone: not null } ocf => AsRun(ocf with { CommitAlone = null }),
        VmResource machine when machine.AllowMigrate || machine.MigrationUri is not null || machine.MigrateTimeoutMs is not null =>
            AsRun(machine with { AllowMigrate = false, MigrationUri = null, MigrateTimeoutMs = null }),
        _ => JsonSerializer.Serialize(
            resource with
            {
                StartTimeoutMs = 0,
                StopTimeoutMs = 0,
                MonitorIntervalMs = 0,
                MonitorTimeoutMs = 0,
                OnFail = FailureAction.Restart,
            },
            ContractJson.Default.Resource),
    };
}
