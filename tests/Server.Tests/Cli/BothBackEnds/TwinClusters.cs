using ClusterPortal.Server.Tests.Real;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Cli.BothBackEnds;

/// <summary>Two clusters of real agents with the same topology: one with a portal, and one without.</summary>
internal sealed class TwinClusters : IAsyncDisposable
{
    /// <summary>In a command line, it stands for a folder that has the files of the rows, and that only this side writes to.</summary>
    public const string Folder = "FOLDER";

    private const string Check = """
        #!/bin/sh
        test ! -e "$0.$(ip netns identify $$)" || { echo "the disk is full"; exit 1; }
        """;

    private readonly RealCluster _managed = new();
    private readonly AgentCluster _alone = new(hosts: 3) { Wrapper = _ => ["env", "CLUSTERPORTAL_SIMULATE_IPVS=1"] };
    private readonly CliUser _user = new();
    private readonly TemporaryFolder _checks = new();

    public async Task StartAsync()
    {
        var condition = new ScriptCondition { Name = "disk", Command = [LabJob.Script(_checks.Path, "disk", Check)], TimeoutMs = 20_000 };
        var (topology, vip, job) = (_managed.Topology, _managed.Topology.Groups[0], _managed.Topology.Groups[1]);
        vip = vip with { Conditions = [condition] };
        var balanced = topology with { Groups = [vip, job] };
        // Without IPVS in the kernel, a cluster with a virtual service is not healthy. So that comes later, from a file.
        _managed.Topology = topology with { Groups = [vip with { Resources = [vip.Resources[0]] }, job], VirtualServices = [] };
        foreach (var folder in (string[])[_user.PathOf(""), _alone.PathOf("")])
        {
            await File.WriteAllTextAsync(Path.Combine(folder, "first.json"), CanonicalJson.Write(_managed.Topology));
            await File.WriteAllTextAsync(Path.Combine(folder, "balanced.json"), CanonicalJson.Write(balanced));
        }

        await Task.WhenAll(_managed.StartAsync(), Task.Run(FormWithoutPortal));
        _user.Variables["CLUSTERPORTAL_URL"] = _managed.Address.Text;
        _user.Variables["CLUSTERPORTAL_TOKEN_FILE"] = _managed.TokenFile;
    }

    /// <summary>Runs a command through the portal and on the node a, at the same time.</summary>
    public async Task<(Outcome Portal, Outcome Node)> RunAsync(string line)
    {
        string[] onNode = ["ip", "netns", "exec", _alone.Network.Host(1), "env", "DOTNET_TieredCompilation=1", .. AgentProgram.Command];
        var (portalFolder, nodeFolder) = (_user.PathOf("").TrimEnd('/'), _alone.PathOf("").TrimEnd('/'));
        using var portal = _user.Start(Arguments(portalFolder));
        using var node = new RunningCommand([.. onNode, .. Arguments(nodeFolder), "--state-dir", _alone.StateOf(1)]);
        return (Without(portalFolder, await portal.EndAsync()), Without(nodeFolder, await node.EndAsync()));

        string[] Arguments(string folder) => line.Replace(Folder, folder, StringComparison.Ordinal).Split(' ');

        static Outcome Without(string folder, Outcome said) => said with
        {
            Out = said.Out.Replace(folder, Folder, StringComparison.Ordinal),
            Errors = said.Errors.Replace(folder, Folder, StringComparison.Ordinal),
        };
    }

    /// <summary>The check of the group vip fails on the node a of both clusters.</summary>
    public void FailCheck() => Array.ForEach(Marks(), mark => File.WriteAllText(mark, ""));

    public void RepairCheck() => Array.ForEach(Marks(), File.Delete);

    public async ValueTask DisposeAsync()
    {
        using (_checks)
        using (_user)
        using (_alone)
            await _managed.DisposeAsync();
    }

    private string[] Marks() => [_checks[$"disk.{_managed.Network.Host(1)}"], _checks[$"disk.{_alone.Network.Host(1)}"]];

    private void FormWithoutPortal()
    {
        _alone.Command(1, $"init --node a -f {_alone.PathOf("first.json")}");
        _alone.Start(1);
        _alone.WaitForStatus(1, "b DOWN");
        foreach (var host in (int[])[2, 3])
        {
            _alone.Command(host, $"join < {_alone.StateOf(1)}/standalone/join-secret");
            _alone.Start(host);
        }

        _alone.WaitForStatus(1, "3 of 3 votes");
        _alone.WaitForOwner(1);
    }
}
