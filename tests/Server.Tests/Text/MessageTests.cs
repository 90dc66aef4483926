using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using ClusterPortal.Agent.Core;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Client.Text;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Text;

/// <summary>The messages in the source, their keys, their Chinese and their released wordings agree.</summary>
public sealed partial class MessageTests
{
    private const string CatalogFile = "Shared/Contracts/MessageCatalog.resx";
    private const string ChineseFile = "Client/Text/Messages.zh-Hans.resx";

    private static readonly Assembly[] Programs =
    [
        typeof(Sentence).Assembly, typeof(Messages).Assembly, typeof(PortalDb).Assembly,
        typeof(ClusterNode).Assembly, typeof(IKernel).Assembly, typeof(CheckRunner).Assembly, typeof(Outlook).Assembly,
    ];

    private static readonly Dictionary<string, string> English = MessageCatalog.Read(typeof(MessageCatalog), CultureInfo.InvariantCulture);
    private static readonly Dictionary<string, string> Chinese = MessageCatalog.Read(typeof(Messages), new CultureInfo("zh-Hans"));

    /// <summary>Records since 0.2.0 carry these keys. A key keeps its arguments, so one wording suffices.</summary>
    private static readonly Dictionary<string, string> Keyed =
        new[]
        {
            Upgrade.Release.Second, Upgrade.Release.Third, Upgrade.Release.Fourth, Upgrade.Release.Fifth, Upgrade.Release.Sixth,
            Upgrade.Release.Seventh,
        }
        .SelectMany(release => System.Text.Json.JsonSerializer.Deserialize<Dictionary<string, string>>(release.Text("messages.json"))!)
        .DistinctBy(message => message.Key, StringComparer.Ordinal).ToDictionary(StringComparer.Ordinal);

    [Fact]
    public void Every_message_has_a_key_and_every_key_a_message()
    {
        var written = Programs.SelectMany(Templates.Of).ToHashSet(StringComparer.Ordinal);
        Assert.True(written.Count > 800, "the messages are no longer found in the programs");
        var listed = English.ToLookup(e => MessageCatalog.InSourceOrder(e.Value), e => e.Key, StringComparer.Ordinal);
        None(
            $"In {CatalogFile}, change the English of a reworded message and keep its key, add a key for a new message, "
            + "and remove the key of a deleted one.",
            [
                .. written.Where(t => Word().IsMatch(t) && !listed.Contains(t)).Select(t => $"no key: {t}"),
                .. listed.Where(l => !written.Contains(l.Key)).Select(l => $"not in the source: {l.First()} = {l.Key}"),
                .. listed.Where(l => l.Skip(1).Any()).Select(l => $"same English: {string.Join(", ", l)}"),
            ]);
    }

    [Fact]
    public void Keys_are_well_formed() =>
        None("Write a key as area.name, in lower case with hyphens.", English.Keys.Where(k => !Key().IsMatch(k)));

    [Fact]
    public void Every_key_has_Chinese() =>
        None($"Add these keys to {ChineseFile}. A released key stays there when its message is deleted, because old records use it.",
            English.Keys.Union(Keyed.Keys, StringComparer.Ordinal).Where(k => !Chinese.ContainsKey(k)));

    [Fact]
    public void No_Chinese_is_left_without_a_key() =>
        None($"Remove these keys from {ChineseFile}, or add them to {CatalogFile}.",
            Chinese.Keys.Where(k => !English.ContainsKey(k) && !Keyed.ContainsKey(k)));

    [Fact]
    public void All_wordings_of_a_key_have_the_same_arguments()
    {
        None($"In {CatalogFile}, use {{0}}, {{1}} and so on exactly once each, in any order.",
            English.Where(e => !MessageCatalog.Placeholders(e.Value).Order().Index().All(p => p.Index == p.Item)).Select(e => e.Key));
        None("The English, the Chinese and the released wording must use the same arguments. Other arguments need a new key.",
            English.Concat(Keyed).Where(e => Chinese.TryGetValue(e.Key, out var chinese)
                && !MessageCatalog.Placeholders(chinese).ToHashSet().SetEquals(MessageCatalog.Placeholders(e.Value))).Select(e => e.Key));
    }

    private static void None(string instruction, IEnumerable<string> offenders)
    {
        var found = string.Join('\n', offenders.Order(StringComparer.Ordinal));
        Assert.True(found.Length == 0, $"{instruction}\n{found}");
    }

    [GeneratedRegex("[A-Za-z]{2}", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex Word();

    [GeneratedRegex(@"^[a-z0-9-]+\.[a-z0-9-]+$", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex Key();
}
