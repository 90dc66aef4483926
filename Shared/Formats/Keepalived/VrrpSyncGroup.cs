using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Instances of one node that move together.</summary>
/// <param name="KeepsWeights">sync_group_tracking_weight: its instances may have weights of their own.</param>
internal sealed record VrrpSyncGroup(Statement Block, List<VrrpInstance> Members, KeepalivedTracking Tracking, bool KeepsWeights)
{
    public static VrrpSyncGroup Read(Statement block, KeepalivedFile file)
    {
        var (tracking, members, keepsWeights) = (new KeepalivedTracking("GROUP", block.Value), new List<VrrpInstance>(), false);
        foreach (var statement in block.Block)
        {
            if (statement.Name == "group")
            {
                statement.Line.Applied($"Members of the group.");
                statement.Entries().ForEach(entry => Add(members, entry, file));
            }
            else if (statement.Name is "sync_group_tracking_weight" or "global_tracking")
            {
                keepsWeights = true;
                statement.Line.Applied($"The weights of the instances count for the group.");
            }
            else if (!tracking.Take(statement))
            {
                KeepalivedDirectives.Other(statement, ["group", .. KeepalivedTracking.Keywords]);
            }
        }

        if (members.Count > 0)
            block.Line.Translated($"{string.Join(", ", members.Select(member => member.Name))} become one group: they move together.");
        else
            block.Lose(WarningKind.AsBefore, $"This block is incomplete. Like keepalived, the import skips it.");
        return new VrrpSyncGroup(block, members, tracking, keepsWeights);
    }

    private static void Add(List<VrrpInstance> members, Statement entry, KeepalivedFile file)
    {
        foreach (var word in entry.Words)
        {
            if (file.Instances.Find(instance => instance.Name == word.Text) is not { } member)
                entry.Line.Warning(word.Column, WarningKind.AsBefore,
                    $"{word.Text} is not defined in this file. Like keepalived, the import skips it.");
            else if (members.Contains(member) || file.SyncGroupOf(member) is not null)
                entry.Line.Warning(word.Column, $"{word.Text} is declared twice. The first one applies.");
            else
                members.Add(member);
        }

        entry.Line.Applied($"Moves with the others.");
    }
}
