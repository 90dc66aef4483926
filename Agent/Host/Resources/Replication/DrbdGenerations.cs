using System.Globalization;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Host.Resources.Replication;

/// <summary>Reads "drbdsetup get-gi". DRBD 8.4 and 9 both begin with the current UUID, the bitmap's, and two from the history.</summary>
internal static class DrbdGenerations
{
    private const int Uuids = 4;

    /// <summary>The lowest bit says only whether the node is primary.</summary>
    private const ulong RoleBit = 1;

    /// <summary>What create-md writes.</summary>
    private const ulong JustCreated = 4;

    /// <param name="answers">One for each volume, or with DRBD 9 for each volume and peer.</param>
    /// <returns>Null: there is no answer, or one is not of this form.</returns>
    public static DataLineage? Parse(IReadOnlyList<string> answers)
    {
        var (current, earlier) = (new SortedSet<ulong>(), new SortedSet<ulong>());
        foreach (var fields in answers.Select(answer => answer.Trim().Split(':')))
        {
            for (var i = 0; i < Uuids; i++)
            {
                if (fields.ElementAtOrDefault(i) is not { Length: 16 } field
                    || !ulong.TryParse(field, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var uuid))
                    return null;
                if ((uuid & ~RoleBit) is not (0 or JustCreated) and var generation)
                    (i == 0 ? current : earlier).Add(generation);
                else if (i == 0)
                    return DataLineage.None;
            }
        }

        return current.Count == 0 ? null : new DataLineage([.. current], [.. earlier]);
    }
}
