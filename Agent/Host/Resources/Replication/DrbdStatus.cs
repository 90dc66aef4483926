using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Host.Resources.Replication;

/// <summary>A DRBD resource as its kernel module reports it. With several volumes, the worst one counts.</summary>
internal sealed record DrbdStatus(ReplicaState State)
{
    /// <value>Writes are suspended.</value>
    public bool Frozen { get; init; }

    /// <value>It has stopped trying to reach a peer, as it does after a split-brain.</value>
    public bool StandAlone { get; init; }

    /// <value>Every peer is connected, whatever the state of its disk.</value>
    public bool Connected { get; init; }

    /// <value>DRBD's own words for the local disk and those of the peers, such as UpToDate/DUnknown.</value>
    public string Disks { get; init; } = "";

    /// <value>The arguments with which "drbdsetup get-gi" names each volume; none unless all are attached and whole.</value>
    public IReadOnlyList<string[]> Volumes { get; init; } = [];

    /// <summary>From /proc/drbd of DRBD 8.4. Null: none of these minor numbers is configured.</summary>
    public static DrbdStatus? FromProc(string text, IReadOnlyCollection<string> minors)
    {
        var volumes = Lines(text).Where(words => words is [[.., ':'] minor, ..] && minors.Contains(minor[..^1], StringComparer.Ordinal))
            .Select(words => (Minor: words[0][..^1], Fields: Fields(words), Flags: words[^1]))
            .Where(volume => volume.Fields.ContainsKey("ds")).ToList();
        if (volumes.Count == 0)
            return null;
        var disks = volumes.ConvertAll(volume => volume.Fields["ds"]);
        var links = volumes.ConvertAll(volume => volume.Fields.GetValueOrDefault("cs"));
        var roles = volumes.ConvertAll(volume => volume.Fields.GetValueOrDefault("ro", ""));
        var local = disks.ConvertAll(disk => disk.Split('/')[0]);
        return new(new ReplicaState(local.Min(Disk), roles.Exists(role => role.StartsWith("Primary/", StringComparison.Ordinal)))
        {
            PeersUpToDate = volumes.Count == minors.Count && links.TrueForAll(IsEstablished)
                && disks.TrueForAll(disk => disk.EndsWith("/UpToDate", StringComparison.Ordinal)),
            Lineage = LineageOf(local),
        })
        {
            Volumes = volumes.Count == minors.Count && local.TrueForAll(IsWhole) ? volumes.ConvertAll<string[]>(v => [v.Minor]) : [],
            Frozen = volumes.Exists(volume => volume.Flags is ['s', ..]),
            StandAlone = links.Contains("StandAlone", StringComparer.Ordinal),
            Connected = !roles.Exists(role => role.EndsWith("/Unknown", StringComparison.Ordinal)),
            Disks = string.Join(", ", disks.Distinct(StringComparer.Ordinal)),
        };
    }

    /// <summary>From "drbdsetup events2 --now" of DRBD 9. Null: the resource is not configured.</summary>
    public static DrbdStatus? FromEvents(string text)
    {
        var objects = Lines(text).Where(words => words is ["exists", _, ..]).ToLookup(words => words[1], Fields, StringComparer.Ordinal);
        if (objects["resource"].FirstOrDefault() is not { } resource || !objects["device"].Any())
            return null;
        var disks = objects["device"].Select(device => device.GetValueOrDefault("disk", "")).ToList();
        var peerDisks = objects["peer-device"].Where(device => device.GetValueOrDefault("peer-client") != "yes").ToList();
        var peers = peerDisks.GroupBy(device => device.GetValueOrDefault("conn-name", ""), StringComparer.Ordinal).ToList();
        var upToDate = peers.Where(peer => peer.All(IsUpToDate)).Select(peer => peer.Key).ToList();
        var links = objects["connection"].Select(connection => connection.GetValueOrDefault("connection")).ToList();
        return new(new ReplicaState(disks.Min(Disk), resource.GetValueOrDefault("role") == "Primary")
        {
            PeersUpToDate = peers.Count > 0 && upToDate.Count == peers.Count,
            UpToDatePeers = upToDate,
            Lineage = LineageOf(disks),
        })
        {
            Volumes = disks.TrueForAll(IsWhole) ? peerDisks.ConvertAll(Address) : [],
            Frozen = resource.GetValueOrDefault("suspended", "no") != "no",
            StandAlone = links.Contains("StandAlone", StringComparer.Ordinal),
            Connected = links.Count > 0 && links.TrueForAll(link => link == "Connected"),
            Disks = string.Join(", ", disks.Distinct(StringComparer.Ordinal)) + "/"
                + string.Join(", ", peerDisks.Select(device => device.GetValueOrDefault("peer-disk")).Distinct(StringComparer.Ordinal)),
        };
    }

    private static string[] Address(Dictionary<string, string> peerDevice) =>
        [.. ((string[])["name", "peer-node-id", "volume"]).Select(field => peerDevice.GetValueOrDefault(field, ""))];

    /// <summary>The UUIDs of an inconsistent disk mean nothing: an invalidated one keeps them.</summary>
    private static DataLineage? LineageOf(List<string> disks) => disks.Contains("Inconsistent") ? DataLineage.None : null;

    private static bool IsWhole(string disk) => disk is "UpToDate" or "Consistent" or "Outdated";

    private static bool IsUpToDate(Dictionary<string, string> peerDevice) =>
        peerDevice.GetValueOrDefault("peer-disk") == "UpToDate" && IsEstablished(peerDevice.GetValueOrDefault("replication"));

    private static bool IsEstablished(string? link) => link is "Connected" or "Established" or "VerifyS" or "VerifyT";

    private static DiskState Disk(string word) => word switch
    {
        "UpToDate" => DiskState.UpToDate,
        "Consistent" => DiskState.Consistent,
        _ => DiskState.Unusable,
    };

    private static IEnumerable<string[]> Lines(string text) =>
        text.Split('\n').Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));

    private static Dictionary<string, string> Fields(string[] words) => words.Select(word => word.Split(':', 2))
        .Where(parts => parts.Length == 2).DistinctBy(parts => parts[0], StringComparer.Ordinal)
        .ToDictionary(parts => parts[0], parts => parts[1], StringComparer.Ordinal);
}
