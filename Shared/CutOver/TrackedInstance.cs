using System.Globalization;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.CutOver;

/// <param name="IsWeighted">Its failure changes the priority, and causes no FAULT.</param>
/// <param name="IsReverse">keepalived wants it to fail.</param>
public sealed record TrackedScript(string Name, bool IsWeighted, bool IsReverse);

/// <summary>A vrrp_instance in one node's keepalived.conf, with all that can keep it from becoming master.</summary>
public sealed record TrackedInstance(string Name)
{
    private const double LongestAdvertSeconds = 255;

    public string? SyncGroup { get; init; }

    public IReadOnlyList<string> Vips { get; init; } = [];

    /// <value>The interface of its adverts, which needs an address; null: it names none.</value>
    public string? Interface { get; init; }

    /// <value>All interfaces that must be up.</value>
    public IReadOnlyList<string> Links { get; init; } = [];

    public IReadOnlyList<TrackedScript> Scripts { get; init; } = [];

    /// <value>It tracks a file, a process, a BFD session or its source address.</value>
    public bool HasOtherTrackers { get; init; }

    public TimeSpan AdvertInterval { get; init; }

    /// <param name="blocks">The top level of the file.</param>
    public static List<TrackedInstance> In(List<Statement> blocks) =>
        [.. blocks.Where(block => block.Name == "vrrp_instance").Select(instance => Of(instance, blocks))];

    private static TrackedInstance Of(Statement instance, List<Statement> blocks)
    {
        var group = blocks.Find(block => block.Name == "vrrp_sync_group" && HasMember(block, instance.Value));
        List<Statement> lines = [.. instance.Block, .. group?.Block ?? []];
        var link = instance.Find("interface")?.Value;
        var devices = Entries(lines, "virtual_ipaddress", "virtual_ipaddress_excluded").Select(vip => WordAfter(vip, "dev"));
        var tracked = Entries(lines, "track_interface").Select(entry => entry.Name);
        var ownScripts = ScriptsIn(instance.Block, blocks).Where(script => !script.IsWeighted || ObeysWeights(instance, group));
        return new(instance.Value)
        {
            SyncGroup = group?.Value,
            Vips = VrrpSettings.Vips(instance),
            Interface = link,
            Links = [.. devices.Concat(tracked).Append(link).OfType<string>()],
            Scripts = [.. ownScripts, .. ScriptsIn(group?.Block ?? [], blocks)],
            HasOtherTrackers = lines.Exists(line => line.Name is "track_file" or "track_process" or "track_bfd" or "track_src_ip"),
            AdvertInterval = TimeSpan.FromSeconds(AdvertSeconds(instance)),
        };
    }

    private static bool HasMember(Statement group, string instance) =>
        Entries(group.Block, "group").SelectMany(entry => entry.Words).Any(word => word.Text == instance);

    private static IEnumerable<Statement> Entries(List<Statement> lines, params string[] lists) =>
        lines.Where(line => lists.Contains(line.Name, StringComparer.Ordinal)).SelectMany(line => line.Block);

    private static bool ObeysWeights(Statement instance, Statement? group) => instance.Find("priority")?.Value != "255"
        && (group is null || group.Block.Exists(line => line.Name is "sync_group_tracking_weight" or "global_tracking"));

    private static IEnumerable<TrackedScript> ScriptsIn(List<Statement> lines, List<Statement> blocks) =>
        from entry in Entries(lines, "track_script")
        let definition = blocks.Find(block => block.Name == "vrrp_script" && block.Value == entry.Name)
        where definition is not null
        select ScriptOf(entry, definition.Find("weight"));

    /// <summary>The weight and the direction in an entry of track_script override those of the definition.</summary>
    private static TrackedScript ScriptOf(Statement entry, Statement? declared)
    {
        var weight = WordAfter(entry, "weight") ?? declared?.Value ?? "0";
        var direction = DirectionIn(entry) ?? DirectionIn(declared);
        return new(entry.Name, IsWeighted: weight != "0", IsReverse: direction == "reverse");
    }

    private static string? DirectionIn(Statement? line) =>
        line?.Words.Skip(1).Select(word => word.Text).FirstOrDefault(word => word is "reverse" or "noreverse");

    private static string? WordAfter(Statement line, string keyword) =>
        line.Words.Select(word => word.Text).SkipWhile(word => word != keyword).ElementAtOrDefault(1);

    private static double AdvertSeconds(Statement instance)
    {
        var isNumber = double.TryParse(instance.Find("advert_int")?.Value ?? "1", CultureInfo.InvariantCulture, out var seconds);
        return isNumber && seconds is > 0 and < LongestAdvertSeconds ? seconds : LongestAdvertSeconds;
    }
}
