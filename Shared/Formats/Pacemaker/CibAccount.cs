using System.Collections.Frozen;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>
/// Gives every line of the configuration an outcome once the translation is done. Whatever nothing has read is a warning.
/// </summary>
internal static class CibAccount
{
    /// <summary>Elements that only hold others.</summary>
    private static readonly FrozenSet<string> Containers =
        ("cib configuration crm_config nodes resources constraints rsc_defaults op_defaults cluster_property_set instance_attributes "
        + "meta_attributes operations fencing-topology tags alerts").Split(' ').ToFrozenSet(StringComparer.Ordinal);

    /// <summary>Options that the topology has no field for. They are read only to warn of the values that matter.</summary>
    private static readonly FrozenSet<string> OnlyChecked =
        ("start-failure-is-fatal startup-fencing placement-strategy have-watchdog priority multiple-active requires ordered interleave "
        + "start-delay clone-node-max globally-unique").Split(' ').ToFrozenSet(StringComparer.Ordinal);

    public static Sentence Needless(string name) => $"The cluster needs no setting for this value of {name}.";

    public static void Close(CibElement root)
    {
        var dismissed = new List<CibElement>();
        var kept = new List<CibElement>();
        Sort(root, kept, dismissed);
        var settings = kept.Where(e => e.Tag is "nvpair" or "op")
            .ToLookup(e => e.Parent?.Tag is not "instance_attributes" && OnlyChecked.Contains(e.Name));
        foreach (var element in settings[false].Where(e => !e.Place.Line.Said))
            element.Place.Applied($"The setting {element.Name} is imported.");
        foreach (var element in settings[true].Where(e => !e.Place.Line.Said))
            element.Place.Line.Ignored(Needless(element.Name));
        foreach (var element in dismissed)
        {
            // An ignored setting must not make the resource on the same line look ignored.
            if (element.Place.Line.Said && !element.Taken)
                element.Place.Applied(element.Dismissal!);
            foreach (var line in element.Descendants().Prepend(element).SelectMany(e => e.Lines).Where(l => !l.Said))
                line.Ignored(element.Dismissal!);
        }

        foreach (var line in kept.SelectMany(e => e.Lines).Where(l => !l.Said))
            line.Applied($"Part of the configuration's structure.");
    }

    private static void Sort(CibElement element, List<CibElement> kept, List<CibElement> dismissed)
    {
        var container = Containers.Contains(element.Tag);
        if (element is { Taken: false, Excuse: { } excuse })
            element.Ignore(excuse);
        if (element is { Dismissal: null, Taken: false } && !container)
            element.Drop(Unknown(element.Tag is "nvpair" ? element.Name : element.Tag));
        if (element.Dismissal is not null)
        {
            dismissed.Add(element);
            return;
        }

        kept.Add(element);
        if (!container && element.Tag is not "nvpair")
        {
            foreach (var name in element.Unread.Where(n => n is not ("id" or "description")))
                element.At(name).Warn(Unknown(name));
        }

        foreach (var child in element.Children)
            Sort(child, kept, dismissed);
    }

    private static Sentence Unknown(string name) => $"{ProblemLimits.Shortened(name)} is not imported, so it no longer has any effect.";
}
