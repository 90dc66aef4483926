using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Tests.Model;

/// <summary>Agents of other releases read these records as JSON, so renaming a property must not change its name there.</summary>
public sealed class StoredNamesTests
{
    [Fact]
    public void An_absent_node_keeps_its_names() => Assert.Equal(
        ["node", "incarnation", "farewell", "fenced", "watchdog"],
        Names(Json(new AbsentNode("a", 1, ShutDown: true, Fenced: false, TimeSpan.Zero))));

    [Fact]
    public void A_watchdog_record_keeps_its_names() =>
        Assert.Equal(["node", "timeout", "votes"], Names(Json(new WatchdogRecord("a", TimeSpan.Zero, 1))));

    [Fact]
    public void A_yield_keeps_its_names() =>
        Assert.Equal(["group", "boot", "backOffEnds", "doublings", "mark", "closedPort"], Names(Json(new ServedYield("web", 1, default))));

    [Fact]
    public void A_replica_record_keeps_its_names()
    {
        var json = Json(new ReplicaRecord("data", 1, 1, "a", ["a"]) { Data = ReplicaData.Unknown });
        Assert.Equal(["disk", "term", "number", "writer", "current", "data"], Names(json));
        Assert.Equal(["generations", "since", "lost", "provisional"], Names(json["data"]!));
    }

    [Fact]
    public void A_handover_keeps_its_names()
    {
        var json = Json(new NodeHandover
        {
            LeaseEnd = default,
            LongestLeaseEnd = default,
            HighestTerm = 1,
            OpenGrants = new Dictionary<string, Instant>(StringComparer.Ordinal),
            Peers = [new PeerHandover("b", [], default, default)],
            Groups = [new GroupHandover("web", default, 0, 0, 0, 0, default, Error: null)],
            Moves = new Dictionary<string, string>(StringComparer.Ordinal),
        });
        Assert.Equal(
            [
                "leaseEnd", "longestLeaseEnd", "highestTerm", "standby", "ping", "watchdog", "promises", "peers", "groups", "yields",
                "wishes",
            ],
            Names(json));
        Assert.Equal(["node", "packet", "heardAt", "echoedSentAt", "pathsIn", "pathsOut"], Names(json["peers"]![0]!));
        Assert.Equal(["group", "state", "attempt", "obeyedTerm", "obeyedNumber", "failCount", "failedAt", "error", "eligibility"],
            Names(json["groups"]![0]!));
    }

    private static JsonNode Json<T>(T value) => JsonSerializer.SerializeToNode(value, JsonSerializerOptions.Web)!;

    private static IEnumerable<string> Names(JsonNode json) => json.AsObject().Select(field => field.Key);
}
