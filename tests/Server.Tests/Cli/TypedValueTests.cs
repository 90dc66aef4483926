using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Edits;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>The values of <c>edit --set</c> and <c>--add</c>.</summary>
public sealed class TypedValueTests
{
    private const string Check = "/virtualServices/http/check";

    [Theory]
    [InlineData("/groups/vip/failback=on", "\"failback\":{\"mode\":\"on\"")]
    [InlineData("/groups/vip/failback={ mode: after, afterMs: 5 }", "{\"mode\":\"after\",\"afterMs\":5}")]
    [InlineData("/groups/vip/failback/mode=after", "{\"mode\":\"after\",\"afterMs\":60000}")]
    [InlineData("failback=off", "\"failback\":{\"mode\":\"off\"")]
    [InlineData("timing.deadtimeMs=5000", "\"deadtimeMs\":5000")]
    [InlineData("/groups/vip/disabled=yes", "\"disabled\":true")]
    [InlineData("/groups/vip/resources/address/address=192.0.2.201/25", "\"address\":\"192.0.2.201\",\"prefixLength\":25")]
    [InlineData("/virtualServices/http/realServers/192.0.2.21/weight=7", "\"weight\":7")]
    [InlineData(Check + "/receive=200", "\"receive\":\"200\"")]
    [InlineData(Check + "={password: 007, receive: on}", "\"password\":\"007\"")]
    [InlineData(Check + "/receive=a: b # 'c'", "\"receive\":\"a: b # 'c'\"")]
    [InlineData(Check + "/receive=~", "\"receive\":\"~\"")]
    [InlineData(Check + "/receive=\"null\\/\\u4e2d\"", "\"receive\":\"null/中\"")]
    public void A_value_is_read_as_in_a_file(string edit, string stored) =>
        Assert.Contains(stored, CanonicalJson.Write(Edited(new([edit], [], []))), StringComparison.Ordinal);

    [Fact]
    public void Any_JSON_text_or_null_keeps_its_meaning()
    {
        var random = new Random(97);
        for (var round = 0; round < 200; round++)
        {
            var text = random.GetString("{}[]:,#&*!|>'\"%@` \t\n\\/-0175onNULtrue中", random.Next(12));
            Assert.Equal(text, Edited(new([$"/description={JsonValue.Create(text).ToJsonString()}"], [], [])).Description);
        }

        Assert.Null(Edited(new(["/description=null"], [], [])).Description);
    }

    [Fact]
    public void Every_example_is_accepted_where_it_is_shown()
    {
        string[] owners = ["", "/groups/vip", "/nodes/lb1", "/virtualServices/http", "/groups/vip/resources/table", Check, "/alerts"];
        Assert.All(ValueExamples.Entries, one => Assert.Contains(owners, owner => Fits(new([], [$"{owner}/{one.Key}={one.Value}"], []))));
        Assert.All(ValueExamples.Fields, one => Assert.Contains(owners, owner => Fits(new([$"{owner}/{one.Key}={one.Value}"], [], []))));

        static bool Fits(TopologyEdits edits) => Record.Exception(() => Edited(edits)) is null;
    }

    [Theory]
    [InlineData("edit --add /groups/vip/resources=192.0.2.201/24", "/resources={kind: ip, name: vip2, address: 192.0.2.101/24}'")]
    [InlineData("edit --set /groups/vip/failback={mode", "'/groups/vip/failback={mode: after, afterMs: 30000}'")]
    [InlineData("edit --set /nodes/lb1/priority=high", "'/nodes/lb1/priority=100'")]
    public async Task An_error_shows_a_valid_value(string line, string example) =>
        Assert.EndsWith(example, await new EditedCluster(EditedCluster.Pair).RefusalAsync(line), StringComparison.Ordinal);

    private static ClusterTopology Edited(TopologyEdits edits)
    {
        var draft = Draft.Of(Samples.Topology("c"));
        edits.ApplyTo(draft.Document);
        return CanonicalJson.Read(draft.Document.ToJsonString());
    }
}
