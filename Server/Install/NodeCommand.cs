using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Install;

/// <summary>Writes the shell command that uses an enrolment token on a node.</summary>
public sealed class NodeCommand(PublicAddress address, AgentDownloads downloads)
{
    /// <param name="requestUrl">The URL at which the user reached the portal.</param>
    public Answer<CreatedEnrollmentToken> AddTo(Answer<CreatedEnrollmentToken> answer, string requestUrl)
    {
        if (answer.Value is not { } created)
            return answer;
        var url = address.Url ?? requestUrl.TrimEnd('/');
        created = created with
        {
            PortalUrl = url,
            Fingerprint = url.StartsWith("https:", StringComparison.OrdinalIgnoreCase) ? address.Fingerprint : null,
            Installs = downloads.Available && MayInstall(created.Token),
        };
        return Answers.Ok(created with { Command = Write(created, url, more: ""), Script = Write(created, url, more: " \"$@\"") });
    }

    /// <summary>The command that adopts one named node needs neither curl nor systemd, and scripts rely on that.</summary>
    private static bool MayInstall(EnrollmentTokenInfo token) =>
        token is not ({ Kind: AgentKinds.Probe } or { Kind: AgentKinds.Adopt, Machines: null });

    // echo is built into the shell, so the token is in no process list.
    private static string Write(CreatedEnrollmentToken created, string url, string more)
    {
        var token = $"echo {Quote(created.Secret)}";
        var portal = $"--portal {Quote(url)}{Option("--fingerprint", created.Fingerprint)}";
        if (created is { Token.Kind: AgentKinds.Adopt, Installs: false })
            return $"{token} | clusterportal-agent adopt {portal} --token-file -{more}";
        var options = $"{portal}{Option("--node", created.Token.Node)}"
            + $"{Option("--kind", created.Token.Kind == AgentKinds.Probe ? AgentKinds.Probe : null)} --token-file -{more}";
        if (!created.Installs)
            return $"{token} | clusterportal-agent enroll {options}";

        // Not "curl | sh", which succeeds when curl fails. With -k curl still enforces the pinned key.
        var curl = $"curl -fsSg{Option("-k --pinnedpubkey", created.Fingerprint)} {Quote(url + "/install/node.sh")}";
        var advice = "Nothing was installed. " + (created.Fingerprint is null
            ? "Check curl, the URL, https_proxy and CURL_CA_BUNDLE."
            : "If the public key does not match, copy a new command from the dashboard. Otherwise check curl, the URL and https_proxy.");
        // A sudo that is typed before the line takes only "true", so it logs no token. node.sh calls sudo itself.
        return $"true && (s=$({curl}) || {{ echo {Quote(advice)} >&2; exit 1; }}; {token} | sh -c \"$s\" node.sh {options})";
    }

    private static string Option(string name, string? value) => value is null ? "" : $" {name} {Quote(value)}";

    private static string Quote(string text) =>
        text.Length > 0 && text.All(c => char.IsAsciiLetterOrDigit(c) || "_-./:+".Contains(c, StringComparison.Ordinal))
        ? text
        : $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
