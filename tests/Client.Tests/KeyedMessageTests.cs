using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests;

/// <summary>Keys and arguments on their way from an agent to a reader of Chinese.</summary>
public sealed class KeyedMessageTests : Circuit
{
    private readonly TextBook<Strings> _strings = new();

    public KeyedMessageTests() => Use("zh-Hans");

    [Fact]
    public void Nested_keys_and_arguments_are_sent_beside_the_English()
    {
        var detail = Sentence.Text($"no answer within {500} ms");
        Assert.Equal(
            """
            {"ok":false,"error":"lb1: no answer within 500 ms","keyedError":{"key":"frame.detail","args":[{"text":"lb1"},
            {"key":"check.timeout","args":[{"text":"500"}]}]}}
            """.ReplaceLineEndings(""),
            JsonSerializer.Serialize(CommandResult.Refused($"{"lb1"}: {detail}"), ContractJson.Default.CommandResult));
    }

    [Fact]
    public void Every_text_of_a_report_is_translated_whatever_its_English()
    {
        var text = Sentence.Text($"{"eth0"} has no carrier");
        var sent = JsonSerializer.Serialize(
            new NodeReport
            {
                Node = "lb1",
                Incarnation = "1",
                Sequence = 1,
                At = default,
                AgentVersion = "1",
                Groups = [new() { Group = "g", Error = text }],
                Resources = [new() { Resource = "r", Group = "g", Detail = text }],
                Conditions = [new() { Group = "g", Name = "c", Kind = "script", Detail = text }],
                Checks = [new() { Service = "s", RealServer = "r", Detail = text }],
                FenceDevices = [new("f", Ok: false, text, default)],
                Preflight = [new("ports", "bad", text)],
                Table = new() { Drift = ["other", text] },
                Warnings = [NodeWarning.NoKeys, NodeWarning.Of(NodeWarning.Sync, $"{text}")],
            },
            ContractJson.Default.NodeReport).Replace("eth0 has no carrier", "a later wording", StringComparison.Ordinal);

        // The hub reads with the generated serializer, the database by reflection.
        var received = JsonSerializer.Deserialize(sent, ContractJson.Default.NodeReport);
        var stored = JsonSerializer.Serialize(received, JsonSerializerOptions.Web);
        var read = JsonSerializer.Deserialize<NodeReport>(stored, JsonSerializerOptions.Web)!;
        string[] texts =
        [
            read.Groups[0].Error!, read.Resources[0].Detail, read.Conditions[0].Detail, read.Checks[0].Detail, read.FenceDevices[0].Detail,
            read.Preflight[0].Detail, read.Table.Drift[1],
        ];
        var chinese = Phrasebook.Find(text)!;
        Assert.All(texts, t => Assert.Equal(("a later wording", chinese), (t, Phrasebook.Find(t))));
        Assert.Equal(_strings.Say("Warning_sync", ("what", chinese)), _strings.Warning(read.Warnings[1]));
    }

    [Fact]
    public void Arguments_keep_their_numbers_when_a_rewording_moves_them()
    {
        var reworded = Sentence.Text($"heartbeats from {"lb1"} no longer reach {"lb2"}");
        Assert.Equal(["lb2", "lb1"], KeyedText.Of(reworded)!.Args!.Select(a => a.Text));
        Assert.Equal("lb2 收不到 lb1 的心跳", Phrasebook.Find(reworded));
    }

    [Fact]
    public void A_users_text_is_not_taken_for_a_message()
    {
        const string Typed = "lb2 has lost quorum";
        Assert.Null(Phrasebook.Find(KeyedText.OrVerbatim(Typed)));
        Assert.Equal("版本 12，3 处更改：" + Typed, Phrasebook.Find(Sentence.Text($"revision {12}, {3} changes: {Typed}")));
        var data = new Dictionary<string, string>(StringComparer.Ordinal) { ["group"] = "weight" };
        Assert.Contains("weight", _strings.Event("lb1", EventKind.GroupStarting, data), StringComparison.Ordinal);
    }

    [Fact]
    public void A_masked_secret_is_in_no_argument()
    {
        var masked = Sentence.Text($"cannot be run: {"password hunter2"}").Replace("hunter2", "***", StringComparison.Ordinal);
        var sent = JsonSerializer.Serialize(CommandResult.Refused($"status: {masked}"), ContractJson.Default.CommandResult);
        Assert.Contains("fence.status", sent, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", sent, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"key":"from.the-future"}""")]
    [InlineData("""{"key":"fence.status","args":[{"key":"from.the-future"}]}""")]
    [InlineData("""{"key":"fence.status"}""")]
    [InlineData("""{"key":"check.connected","args":[{"text":"one too many"}]}""")]
    [InlineData("""{"key":"fence.status","args":[null]}""")]
    [InlineData("""{"key":"fence.status","args":[{"text":"\u0000"}]}""")]
    [InlineData("""{"key":"legacy"}""")]
    public void A_message_that_is_not_understood_is_shown_in_English(string keyed) =>
        Assert.Equal("connection refused", Phrasebook.Tell(Received(keyed).Error!));

    [Theory]
    [InlineData(KeyedMessage.MaxDepth - 1, 1, 1, true)]
    [InlineData(KeyedMessage.MaxDepth, 1, 1, false)]
    [InlineData(1, KeyedMessage.MaxParts - 1, 1, true)]
    [InlineData(1, KeyedMessage.MaxParts, 1, false)]
    [InlineData(1, 1, KeyedMessage.MaxCharacters, true)]
    [InlineData(1, 1, KeyedMessage.MaxCharacters + 1, false)]
    public void A_message_over_a_limit_is_dropped_and_its_English_kept(int nesting, int arguments, int length, bool kept)
    {
        var keyed = string.Join(',', Enumerable.Repeat(new JsonObject { ["text"] = new string('x', length) }.ToJsonString(), arguments));
        for (var i = 0; i < nesting; i++)
            keyed = $$"""{"args":[{{keyed}}]}""";
        var received = Received(keyed);
        Assert.Equal(("connection refused", kept), (received.Error, received.KeyedError != KeyedMessage.Verbatim));
    }

    private static CommandResult Received(string keyed) => JsonSerializer.Deserialize(
        $$"""{"ok":false,"error":"connection refused","keyedError":{{keyed}}}""", ContractJson.Default.CommandResult)!;
}
