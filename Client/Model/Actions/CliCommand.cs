using System.Buffers;
using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Actions;

/// <summary>The <c>clusterportal</c> command that does what a dialog does, quoted for a POSIX shell.</summary>
public static class CliCommand
{
    private static readonly SearchValues<char> Plain =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-+=.,:/@%");

    public static string Action(string cluster, OperationRequest request) => Line(cluster, request.Why, request switch
    {
        { Kind: OperationKind.RunCheck, Node: { } node } => [request.Kind, request.Service, request.RealServer, "--node", node],
        _ => [request.Kind, request.Group, request.Service, request.RealServer, request.Target ?? request.Node],
    });

    /// <summary>Null if nothing changes, or if <paramref name="changed"/> is no topology.</summary>
    public static string? Change(ClusterTopology before, string changed, bool staged)
    {
        if (CanonicalJson.Parse(changed).Topology is not { } after || EditArguments.Between(before, after) is not [_, ..] edits)
            return null;
        string[] words = edits is ["--set", var only] && only.Split('/', '=') is ["", "groups", var group, "disabled", var value]
            ? [value == "true" ? "stop" : "start", group]
            : ["edit", .. edits];
        return Line(before.Name, "", [.. words, staged ? "--trial" : null]);
    }

    public static string Rollback(string cluster, long revision, bool staged, string why) =>
        Line(cluster, why, ["rollback", revision.ToString(CultureInfo.InvariantCulture), staged ? "--trial" : null]);

    public static string Drill(string cluster, string preset) => Line(cluster, "", ["drill", preset]);

    public static string Drill(string cluster, DrillStep step) => Line(cluster, "",
    [
        "drill", .. step.Cuts.SelectMany(cut => new[] { cut.BothWays ? "--cut" : "--cut-one-way", $"{cut.From},{cut.To}" }),
        "--seconds", step.Seconds.ToString(CultureInfo.InvariantCulture),
    ]);

    public static string Acknowledge(string cluster, string alert, string note) => Line(cluster, note, ["alerts", "acknowledge", alert]);

    public static string Demonstration(string verb, string node) => $"./portal demo {verb} {Quote(node)}";

    public static string Delete(string cluster) => Join(["delete", "cluster", cluster, "--force"]);

    /// <summary>By position, mail addresses first, because a webhook's URL is a secret.</summary>
    public static string RemoveRecipient(ClusterTopology topology, int index) => Line(topology.Name, "",
    [
        "edit", "--remove",
        index < topology.Alerts.Mail.Count ? $"/alerts/mail/{index}" : $"/alerts/webhooks/{index - topology.Alerts.Mail.Count}",
    ]);

    public static string DeleteUser(string name) => Join(["delete", "user", name]);

    /// <summary>A new password is read from standard input, so that it stays out of the shell's history.</summary>
    public static string UpdateUser(string name, Grant grant, bool changesPassword) => Join(
    [
        "create", "user", name, "--update", "--role", grant.Role, "--clusters", string.Join(',', grant.Clusters ?? [Grant.AllClusters]),
        changesPassword ? "--password-file=-" : null,
    ]);

    public static string WithReason(string command, string why) =>
        string.IsNullOrWhiteSpace(why) ? command : $"{command} --reason={Quote(why.Trim())}";

    private static string Line(string cluster, string why, string?[] words) => WithReason(Join([.. words, "-c", cluster]), why);

    private static string Join(string?[] words) => string.Join(' ', words.OfType<string>().Select(Quote).Prepend("clusterportal"));

    private static string Quote(string word) => word.Length > 0 && !word.AsSpan().ContainsAnyExcept(Plain)
        ? word
        : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
