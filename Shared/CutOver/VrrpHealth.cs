using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.CutOver;

/// <summary>Why the previous software would not take over on a node.</summary>
/// <param name="IsUnknown">It may well take over, but nothing shows that.</param>
public sealed record WatchFault(Sentence Reason, bool IsUnknown = false);

/// <summary>The last result of a script that keepalived tracks, under the names that the import would give.</summary>
/// <param name="Succeeds">Null: the log does not tell.</param>
public sealed record ScriptResult(string Group, string Name, bool? Succeeds);

/// <summary>What the kernel shows without keepalived's help.</summary>
/// <param name="Addresses">Those that are set.</param>
/// <param name="UpLinks">The interfaces that are up and have a carrier.</param>
/// <param name="AddressedLinks">The interfaces that have an address for adverts.</param>
public sealed record VrrpHost(IReadOnlySet<string> Addresses, IReadOnlySet<string> UpLinks, IReadOnlySet<string> AddressedLinks);

/// <summary>Judges one keepalived by its log, its configuration and the kernel. Silence counts as good only in a whole log.</summary>
/// <param name="instances">Null: the configuration cannot be read.</param>
public sealed class VrrpHealth(VrrpLog log, IReadOnlyList<TrackedInstance>? instances, VrrpHost host)
{
    private const int MostNamed = 5;

    /// <value>The instances and sync groups that are known to be master, as the import would name their groups.</value>
    public IEnumerable<string> Masters
    {
        get
        {
            var masters = log.Instances.Where(one => one.Value == VrrpLog.Master).Select(one => one.Key).ToList();
            var groups = Declared.Where(instance => masters.Contains(instance.Name)).Select(instance => instance.SyncGroup);
            return masters.Concat(groups.OfType<string>()).Distinct(StringComparer.Ordinal).Select(ImportedNames.Plain);
        }
    }

    public IEnumerable<ScriptResult> Scripts => Declared.SelectMany(instance => instance.Scripts, (instance, script) => new ScriptResult(
        ImportedNames.Plain(instance.SyncGroup ?? instance.Name), ImportedNames.Plain(script.Name), log.Succeeds(script.Name))).Distinct();

    private IReadOnlyList<TrackedInstance> Declared => instances ?? [];

    /// <summary>Null: it would take over.</summary>
    public WatchFault? Fault()
    {
        if (Names(log.Instances.Keys.Where(IsInFault)) is { } faulty)
            return new($"keepalived has {faulty} in the state FAULT");
        if (Names(log.Verdicts.Keys.Concat(log.Exits.Keys).Where(Fails)) is { } failed)
            return new($"keepalived's script {failed} fails");
        if (log is { IsWhole: true, IsVersionOne: false })
            return null;
        if (instances is null && !log.IsWhole)
            return new($"the journal lacks keepalived's start, and its configuration cannot be read", IsUnknown: true);
        if (Names(Declared.SelectMany(UnknownScripts)) is { } scripts)
            return new($"the journal has no result of keepalived's script {scripts}", IsUnknown: true);
        if (Names(Declared.Where(instance => !IsKnown(instance) && MayBeInFault(instance)).Select(one => one.Name)) is { } unknown)
            return new($"the journal has no state of keepalived's instance {unknown}", IsUnknown: true);
        return null;
    }

    private static string? Names(IEnumerable<string> names)
    {
        var some = names.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).Take(MostNamed).ToList();
        return some.Count > 0 ? string.Join(", ", some) : null;
    }

    private bool IsInFault(string name) => log.Instances[name] switch
    {
        VrrpLog.Fault => true,
        VrrpLog.FaultBeforeReload => instances?.Any(instance => instance.Name == name) != false,
        _ => false,
    };

    /// <summary>A reverse script is meant to fail.</summary>
    private bool Fails(string name) => log.Succeeds(name) == false
        && !Declared.SelectMany(instance => instance.Scripts).Any(script => script.Name == name && script.IsReverse);

    /// <summary>An instance that has its VIP is master.</summary>
    private bool IsKnown(TrackedInstance instance) =>
        log.IsWhole || log.Instances.ContainsKey(instance.Name) || instance.Vips.Any(host.Addresses.Contains);

    /// <summary>The failure of a script without a weight would show in the state of its instance.</summary>
    private IEnumerable<string> UnknownScripts(TrackedInstance instance) =>
        from script in instance.Scripts
        where !script.IsReverse && log.Succeeds(script.Name) is null && (script.IsWeighted || !IsKnown(instance))
        select script.Name;

    private bool MayBeInFault(TrackedInstance instance) => instance.HasOtherTrackers
        || instance.Scripts.Any(script => script is { IsReverse: true, IsWeighted: false })
        || !instance.Links.All(host.UpLinks.Contains)
        || (instance.Interface is { } link && !host.AddressedLinks.Contains(link));
}
