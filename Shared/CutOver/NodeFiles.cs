using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Formats.Keepalived;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;
using ClusterPortal.Shared.Topology.Effects;

namespace ClusterPortal.Shared.CutOver;

/// <summary>The predecessor's files on one node, imported by themselves.</summary>
/// <param name="files">Named by their absolute paths, the main one first.</param>
internal sealed class NodeFiles(ClusterTopology cluster, string node, IReadOnlyList<ImportFile> files)
{
    public string Node => node;

    public IReadOnlyList<ImportFile> Files => files;

    public ImportReport Report => field ??= Import(cluster, [this]);

    public static string AnswerKey(VirtualService service) => KeepalivedServiceMerge.KeyOf(IpvsCompiler.Key(service));

    /// <param name="selfChecks">The answer for the virtual servers that the cluster has as conditions.</param>
    public static ImportReport Import(ClusterTopology cluster, IEnumerable<NodeFiles> nodes, string selfChecks = KeepalivedSelfChecks.Own)
    {
        var answers = cluster.Nodes.Where(n => n.Addresses.Count > 0)
            .ToDictionary(n => "address." + n.Name, n => n.Addresses[0].Address, StringComparer.Ordinal);
        // One node's file may not show what all of them did: that a virtual server is only a check. Its condition is named after it.
        foreach (var condition in cluster.Groups.SelectMany(group => group.Conditions ?? []))
            answers["servers." + condition.Name] = selfChecks;
        var request = new ImportRequest
        {
            Name = cluster.Name,
            Files = [.. nodes.SelectMany(own => own.Files.Select(file => file with { Name = own.Node + file.Name }))],
            AcceptSplitRisk = true,
            Answers = answers,
        };
        List<string> names = [.. cluster.Nodes.Select(n => n.Name)];
        var report = Importer.Read(request, names);
        // A choice between the nodes' real servers must not hide their other settings. The comparison still reports it.
        var choices = report.Questions.Where(question => question is { Required: true, Answered: false, Choices: [_, ..] }).ToList();
        choices.ForEach(question => answers[question.Key] = question.Choices[0]);
        // One file does not show that the other nodes send their clients to this one too. Answers are limited, so give only these.
        var kept = cluster.VirtualServices.Select(AnswerKey)
            .Intersect(report.Questions.Where(MayBeSelfCheck).Select(question => question.Key), StringComparer.Ordinal).ToList();
        kept.ForEach(key => answers[key] = KeepalivedServiceMerge.All);
        return choices is [] && kept is [] ? report : Importer.Read(request, names);
    }

    /// <summary>The virtual servers that <see cref="Report"/> has as conditions, because the cluster does.</summary>
    public IEnumerable<VirtualService> ReplacedServices() =>
        Report.Questions.Any(MayBeSelfCheck) && Import(cluster, [this], KeepalivedServiceMerge.All).Topology is { } literal
            ? literal.VirtualServices.ExceptBy(Report.Topology!.VirtualServices.Select(IpvsCompiler.Key), IpvsCompiler.Key)
            : [];

    public NodeFiles With(IReadOnlyList<ImportFile> others) => new(cluster, node, others);

    public string PlaceOf(ImportLine line) => FormattableString.Invariant($"{PathOf(line)}:{line.Line}");

    public string PathOf(ImportLine line) =>
        line.File.StartsWith(node + "/", StringComparison.Ordinal) ? line.File[node.Length..] : line.File;

    /// <param name="on">The topology's node to compare with; by default this one.</param>
    public List<FileDifference> Differences(ClusterTopology topology, string? on = null) =>
        [.. NodeSettings.Differences(Report.Topology!, node, MisleadingField.RemoveAll(topology).Topology, on ?? node)];

    private static bool MayBeSelfCheck(ImportQuestion question) =>
        question.Choices.Contains(KeepalivedSelfChecks.Own, StringComparer.Ordinal);
}
