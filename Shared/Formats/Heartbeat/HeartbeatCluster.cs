using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Heartbeat;

/// <summary>Completes what the first ha.cf says with the other nodes' ha.cf and with haresources.</summary>
internal static class HeartbeatCluster
{
    public static void Complete(ImportedCluster cluster, ImportContext context, IReadOnlyList<SourceFile> all)
    {
        var members = cluster.Members;
        if (context.Each(FormatKind.HaCf) is [var first, ..] files)
        {
            List<(SourceFile File, ImportedMembership Says)> each =
                [(first, members), .. files.Skip(1).Select(f => (f, HaCfReader.Read(f, context)))];
            foreach (var (file, other) in each.Skip(1))
                Compare(members, first, other, file);
            Interfaces(cluster, each);
            HaCfUnicast.Join(members, each, context);
            cluster.HadFencing |= each.Exists(e => e.Says.HasStonith);
        }
        if (context.Each(FormatKind.Haresources) is not [var haresources, ..] copies)
            return;
        foreach (var other in copies.Skip(1))
            other.Refuse(Contracts.ImportOutcome.Error,
                $"This file differs from {haresources.Name}, and heartbeat requires the same haresources on all nodes. Leave one out.");
        var builder = new ImportedGroups(members, all);
        cluster.Groups = builder.Build(Haresources.Read(haresources),
            onlyDirectors: context.Request.Voters.Any(v => !members.Nodes.Exists(n => n.Name == v.Name)));
        cluster.Owners = builder.Owners;
        cluster.Mail = builder.Mail;
        var unseen = string.Join(", ", cluster.Groups.SelectMany(g => g.Resources).OfType<LsbResource>()
            .Where(r => r.MonitorIntervalMs > 0 && HaScripts.Find(r.Script, all) is null).Select(r => r.Script)
            .Distinct(StringComparer.Ordinal).Take(20));
        if (unseen.Length == 0)
            return;
        var note = Contracts.ImportNote.Of("scripts-unseen", $"Import these scripts too, or check that their status action prints "
            + $"\"running\" or \"OK\" on the owner: {unseen}. Otherwise each start counts as failed.");
        cluster.Notes.Add(note with { Differs = true });
    }

    /// <summary>The node whose name is in the file's path, such as lb1/ha.cf or ha.cf.lb1.</summary>
    public static ImportedNode? OwnerOf(SourceFile file, ImportedMembership members)
    {
        static string Marked(string text) => $"-{string.Concat(text.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-'))}-";
        var named =
            members.Nodes.FindAll(n => Marked(file.Name).Contains(Marked(n.Name.Split('.')[0]), StringComparison.OrdinalIgnoreCase));
        return named.Count == 0 || named.Count(n => n.Name.Length == named.Max(m => m.Name.Length)) > 1
            ? null : named.MaxBy(n => n.Name.Length);
    }

    private static void Compare(ImportedMembership members, SourceFile first, ImportedMembership other, SourceFile file)
    {
        var start = file.Lines.FirstOrDefault(l => l.Said) ?? file.Lines[0];
        foreach (var node in other.Nodes.Where(n => !members.Nodes.Exists(m => m.Name.Equals(n.Name, StringComparison.OrdinalIgnoreCase))))
            node.Line.Error(1, $"{first.Name} has no node {node.Name}. Check that both files belong to one cluster.");
        if (other.Timing != members.Timing || other.Failback != members.Failback)
            start.Warning(1, $"The timing or auto_failback differs from {first.Name}, whose values now apply to all nodes.");
        members.PingGroups.AddRange(other.PingGroups.Where(g => !members.PingGroups.Exists(p => p.Name == g.Name)).ToList());
    }

    /// <summary>The nth medium of each file is one path, even if the nodes call its interface differently.</summary>
    private static void Interfaces(ImportedCluster cluster, List<(SourceFile File, ImportedMembership Says)> each)
    {
        var members = cluster.Members;
        var own = new Dictionary<string, Dictionary<string, string>>(StringComparer.Ordinal);
        foreach (var (file, says) in each.Skip(1))
        {
            var known = members.Media.FindAll(m => m.Kind is not PathKind.Unicast);
            foreach (var (i, medium) in says.Media.Where(m => m.Kind is not PathKind.Unicast).Index())
            {
                var isRenamed = i < known.Count && known[i].Kind == medium.Kind && medium.Interface is not null
                    && !known.Exists(k => k.Interface == medium.Interface) && !says.Media.Exists(m => m.Interface == known[i].Interface);
                if (isRenamed && OwnerOf(file, members) is { } node)
                {
                    own.TryAdd(node.Name, new(StringComparer.Ordinal));
                    own[node.Name][known[i].Interface!] = medium.Interface!;
                    medium.Line.Translated($"On {node.Name}, {medium.Interface} replaces {known[i].Interface}.");
                    continue;
                }
                if (isRenamed)
                    medium.Line.Warning(medium.Column,
                        $"The nodes use different interfaces, and the file's name does not identify its node. "
                        + $"Put each file into a directory named after its node.");
                members.Media.Add(medium);
            }
        }
        var before = cluster.Adjust;
        cluster.Adjust = topology => before(topology with
        {
            Nodes = [.. topology.Nodes.Select(n => own.TryGetValue(n.Name, out var names) ? n with { Interfaces = names } : n)],
        });
    }
}
