using System.Text.Json;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.Support;

/// <summary>A node's part of a support report, without present and former secrets. A file that cannot be had says why.</summary>
internal static class NodeFiles
{
    /// <summary>In characters. All files together must fit into one message to the portal.</summary>
    private const int Longest = 1_000_000;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private static readonly (string File, string Command)[] Listings =
    [
        ("addresses.txt", "ip address show"),
        ("routes.txt", "ip -4 route show table all"),
        ("routes-ipv6.txt", "ip -6 route show table all"),
        ("rules.txt", "ip rule show"),
    ];

    /// <summary>Blocks while programs run. It asks the agent through its control socket, so it also works beside a dead one.</summary>
    public static IReadOnlyList<SupportFile> Collect(string stateDirectory, KnownSecrets known)
    {
        var secrets = known.Redactor;
        SupportFile[] files =
        [
            new("status.txt", Ask(stateDirectory, "status", text => secrets.Clean(text))),
            new("status.json", Ask(stateDirectory, "report", json => JsonSerializer.Serialize(
                secrets.Clean(JsonSerializer.Deserialize(json, ContractJson.Default.NodeReport)!), ContractJson.Default.NodeReport))),
            new("ipvs.txt", Ask(stateDirectory, "ipvs-list", text => text)),
            new("journal.txt", Journal(known.Since, secrets)),
            .. Listings.Select(listing => new SupportFile(listing.File, Run(listing.Command, secrets))),
        ];
        return [.. files.Select(Bounded)];
    }

    private static string Journal(DateTimeOffset? since, Redactor secrets)
    {
        const string Command = "journalctl --unit clusterportal-agent --lines 1000 --output short-iso-precise --no-pager";
        const string Why = "left out, because they may hold former secrets that this agent does not know. Read them with journalctl.\n";
        return since is { } start
            ? $"Lines from before {start.UtcDateTime:u} are {Why}" + Run($"{Command} --since @{start.ToUnixTimeSeconds()}", secrets)
            : "All lines are " + Why;
    }

    private static SupportFile Bounded(SupportFile file) => file.Text.Length <= Longest ? file
        : file with { Text = file.Text[..(char.IsHighSurrogate(file.Text[Longest - 1]) ? Longest - 1 : Longest)] + "\n(cut here)\n" };

    private static string Ask(string stateDirectory, string verb, Func<string, string> clean)
    {
        try
        {
            return clean(ControlClient.Ask(stateDirectory, new ControlRequest(verb)).Text ?? "");
        }
        catch (AgentException e)
        {
            return $"Not available: {e.Message}\n";
        }
    }

    private static string Run(string command, Redactor secrets)
    {
        var end = ProgramRun.Run(new ProgramCall(command.Split(' ')), Patience);
        return InlineSecrets.Hide(secrets.Clean($"$ {command}\n{end.Output}{end.Errors}{end.Trouble}"));
    }
}
