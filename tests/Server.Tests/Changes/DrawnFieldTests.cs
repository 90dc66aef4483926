using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

[Trait("Suite", "extended")]
public sealed class DrawnFieldTests
{
    private static readonly Dictionary<string, string> NotDrawn = new(StringComparer.Ordinal)
    {
        ["ClusterTopology.Name"] = "The portal refuses to rename a cluster.",
        ["ClusterTopology.Incomplete"] = "It only prevents the take-over of a watched cluster. No member acts on it.",
        ["Node.Name"] = "The simulated machines have fixed names. Nodes are removed, and come back by a rollback.",
        ["Node.Maintenance"] = "The actions maintenance and end-maintenance change it, and are drawn.",
        ["Node.OutOfService"] = "It only records what out-of-service has changed. No agent acts on it.",
        ["OutOfService.Standby"] = "It is a part of that record.",
        ["OutOfService.Drained"] = "It is a part of that record.",
        ["NodeAddress.Path"] = "It only names its path, and is drawn with that.",
        ["PrimaryResource.Of"] = "It is drawn with its clone. Another value is valid only with other constraints.",
        ["OcfResource.Coordinated"] = "The simulated programs use no attributes and get no notifications.",
        ["OcfResource.CommitAlone"] = "It is valid only for a coordinated clone.",
        ["OcfResource.NotifyTimeoutMs"] = "It is valid only for a coordinated clone.",
        ["VirtualService.Fwmark"] = "No topology declares the firewall rules that decide which clients get a mark.",
    };

    /// <summary>A field counts once a valid edit has changed it in place. To be set in a new part is not enough.</summary>
    [Fact]
    public void Every_field_of_the_topology_is_edited_or_listed_with_a_reason()
    {
        var missing = TopologyParts.Declared(typeof(ClusterTopology)).ToHashSet(StringComparer.Ordinal);
        Assert.All(NotDrawn.Keys, listed => Assert.True(missing.Remove(listed), $"There is no field {listed}."));

        for (var seed = 1UL; seed <= 1_000 && missing.Count > 0; seed++)
        {
            var edits = new Edits(new(seed)) { UsesAllFields = true };
            var topology = edits.GrownCluster();
            for (var step = 0; step < 10; step++)
            {
                var edit = step % 2 == 0 ? edits.Valid(topology) : edits.OfFieldAmong(topology, missing);
                var (before, after) = (Values(topology, missing), Values(topology = edit.Draft, missing));
                missing.RemoveWhere(field => before[field].Count() == after[field].Count() && !before[field].SequenceEqual(after[field]));
            }
        }

        Assert.True(missing.Count == 0, $"Give these a row in FieldValues, an edit, or a reason: {string.Join(", ", missing)}");
    }

    private static ILookup<string, string> Values(ClusterTopology topology, HashSet<string> fields) => (
        from part in TopologyParts.In(topology)
        from field in TopologyParts.FieldsOf(part.GetType())
        where fields.Contains(TopologyParts.NameOf(field))
        select (Name: TopologyParts.NameOf(field),
            Json: JsonSerializer.Serialize(field.GetValue(part), field.PropertyType, ContractJson.Default)))
        .OrderBy(value => value.Json, StringComparer.Ordinal).ToLookup(value => value.Name, value => value.Json, StringComparer.Ordinal);
}
