using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.FromFile;

/// <summary>Agents that run from a topology file and a secret of their own. The description tells the versions of the file apart.</summary>
internal sealed class FileCluster : AgentCluster
{
    public const string Secret = "IdEoGQ3bTg1yX0m7cJ8rVw5LkZsPa2NhUf9Ot4Bx6Ce=\n";
    public const string OtherSecret = "7hWq2LpZs9KdYv4NcRb1XmTg6FjAe8UoIy3Ew5Ht0Ca=\n";

    private readonly int _nodes;

    public FileCluster(int nodes)
        : base(nodes)
    {
        _nodes = nodes;
        RunOptions = host => ["--file", FileOf(host), "--secret-file", SecretOf(host)];
        foreach (var host in Network.Hosts)
        {
            File.WriteAllText(SecretOf(host), Secret);
            Write("first", host);
        }
    }

    public string FileOf(int host) => PathOf($"cluster-{host}.yaml");

    public string SecretOf(int host) => PathOf($"secret-{host}");

    /// <summary>The text ends within the resources of the group.</summary>
    /// <param name="nodes">By default every host is one.</param>
    public string Text(string description, int? nodes = null)
    {
        var count = nodes ?? _nodes;
        var listed = Enumerable.Range(1, count).Select(host =>
            $"- {{ name: {NameOf(host)}, priority: {110 - host}, roles: [director], "
            + $"addresses: [{{ path: lan, address: 10.88.1.{host} }}] }}");
        return $$"""
            name: web
            description: {{description}}
            quorum: {{(count == 2 ? "{ policy: two-node, acceptSplitRisk: true }" : "{ policy: majority }")}}
            timing: { initdeadMs: 4000 }
            paths: [{ name: lan, kind: unicast }]
            nodes:
            {{string.Join('\n', listed)}}
            groups:
            - name: web
              resources:
              - { kind: ip, name: vip, address: 10.88.0.50, prefixLength: 24 }

            """;
    }

    public void Write(string description, params int[] hosts) => WriteText(Text(description), hosts);

    public void WriteText(string text, params int[] hosts) => Array.ForEach(hosts, host => File.WriteAllText(FileOf(host), text));

    /// <summary>Starts every node, and waits until they run the first file.</summary>
    public void Form()
    {
        foreach (var host in Network.Hosts)
            Start(host);
        Until(() => Owner is not null, "nobody answers for the VIP");
        WaitUntilAllRun("first");
    }

    public void PowerOff(int host)
    {
        this[host].Kill(entireProcessTree: true);
        Kill(host);
        Network.Reboot(host);
    }

    public void LoseVolume(int host)
    {
        PowerOff(host);
        Directory.Delete(StateOf(host), recursive: true);
    }

    public string? DescriptionOn(int host) => Host.State.StateDirectory.Open(StateOf(host)).ReadRevision() is { } held
        ? Shared.Topology.CanonicalJson.ReadStored(held.Document).Description
        : null;

    public string? ProblemOf(int host) =>
        TryReport(host)?.Warnings.FirstOrDefault(warning => NodeWarning.CodeOf(warning) == NodeWarning.FileNotApplied);

    public void WaitForProblem(int host, string part) =>
        Until(() => ProblemOf(host)?.Contains(part, StringComparison.Ordinal) == true, $"host {host} does not say \"{part}\"");

    /// <summary>Until every node has that version in force and has noted it as its own.</summary>
    public void WaitUntilAllRun(string description) => Until(
        () => Network.Hosts.All(host => DescriptionOn(host) == description && IsSettled(host)), $"not every node runs \"{description}\"");

    private bool IsSettled(int host) => TryReport(host) is not null && ProblemOf(host) is null
        && Host.State.StateDirectory.Open(StateOf(host)).Standalone.ReadFileRecord() is { IsPending: false };
}
