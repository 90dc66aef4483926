using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Host.Control;
using ClusterPortal.Agent.Host.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.Tests;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests.Pair;

/// <summary>Real agents on the four servers, with the files of lvs-dr-pair imported as the demonstration imports them.</summary>
internal sealed class PairAgents : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    private readonly string _folder = Directory.CreateTempSubdirectory("cplab-").FullName;
    private readonly Dictionary<string, Process> _agents = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<string> _log = new();
    private readonly PairNetwork _network;

    /// <param name="other">Another topology for some of these hosts.</param>
    public PairAgents(PairNetwork network, ClusterTopology? other = null)
    {
        var topology = other ?? Topology;
        _network = network;
        using var portal = new Samples();
        var (revision, keys) = (portal.Revision(topology: topology), Samples.Keys());
        foreach (var node in topology.Nodes.Select(n => n.Name))
        {
            var state = StateDirectory.Open(Directory.CreateDirectory(Path.Combine(_folder, node)).FullName);
            state.WriteIdentity(portal.Identity(node));
            state.WriteKeyRing(keys);
            state.WriteRevision(revision);
            Start(node);
        }
    }

    public static ClusterTopology Topology { get; } = Import(timing: "default");

    /// <value>With the timing of its ha.cf.</value>
    public static ClusterTopology Unchanged => Import(timing: "file");

    /// <value>What all agents have printed, each line after the name of its node.</value>
    public IReadOnlyCollection<string> Log => _log;

    /// <value>Both directors see all four nodes.</value>
    public bool HaveAllVotes => HearsAll(Status(PairNetwork.Master)) && HearsAll(Status(PairNetwork.Backup));

    public void Start(string node)
    {
        // The published agent is compiled ahead of time. The built one optimises every method first, which takes minutes when emulated.
        string[] agent = Environment.GetEnvironmentVariable("CLUSTERPORTAL_AGENT") is { Length: > 0 } published
            ? [published]
            : ["env", "DOTNET_TieredCompilation=1", Environment.ProcessPath!,
            Path.Combine(AppContext.BaseDirectory, "clusterportal-agent.dll")];
        // Without real-time priority: on the lab's one slow processor, four real-time threads can starve the test that judges them.
        string[] ordinary = ["prlimit", "--rtprio=0", "setpriv", "--bounding-set", "-sys_nice"];
        string[] command =
            ["netns", "exec", _network.Hosts[node].Namespace, .. ordinary, .. agent, "run", "--state-dir", Path.Combine(_folder, node)];
        var start =
            new ProcessStartInfo("ip", command) { UseShellExecute = false, RedirectStandardOutput = true, RedirectStandardError = true };
        var process = Process.Start(start)!;
        process.OutputDataReceived += (_, line) => _log.Enqueue($"{node} {line.Data}");
        process.ErrorDataReceived += (_, line) => _log.Enqueue($"{node} {line.Data}");
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        _agents[node] = process;
    }

    public void Kill(string node)
    {
        using var process = _agents[node];
        _agents.Remove(node);
        process.Kill();
        process.WaitForExit();
    }

    public void PowerOff(string node)
    {
        _network.Hosts.Disconnect(node);
        Kill(node);
    }

    /// <summary>
    /// Until the preferred director holds the VIP, both directors hear everyone, and all four servers answer the client.
    /// </summary>
    public void WaitUntilWhole() => Wait(
        () => Status(PairNetwork.Master) is var master && master.Contains(" started", StringComparison.Ordinal)
            && HearsAll(master) && HearsAll(Status(PairNetwork.Backup)) && _network.Answering() == "lvs-backup lvs-master web1 web2",
        "the whole cluster serves");

    public string Status(string node)
    {
        try
        {
            return ControlClient.Ask(Path.Combine(_folder, node), new ControlRequest("status")).Text ?? "";
        }
        catch (AgentException)
        {
            return ""; // it is still starting
        }
    }

    public void Wait(Func<bool> condition, string what) => Wait(condition, () => what, Patience);

    public void Wait(Func<bool> condition, Func<string> what, TimeSpan patience)
    {
        // Not a busy loop: the agents need the lab's processor.
        for (var waiting = Stopwatch.StartNew(); !condition(); Thread.Sleep(100))
        {
            if (waiting.Elapsed > patience)
                Assert.Fail($"Still not true: {what()}\n{string.Join('\n', _agents.Keys.Select(Status))}\n{string.Join('\n', _log)}");
        }
    }

    public void Dispose()
    {
        foreach (var node in _agents.Keys.ToList())
            Kill(node);
        Directory.Delete(_folder, recursive: true);
    }

    private static bool HearsAll(string status) => status.Contains("(4 of 4 votes", StringComparison.Ordinal);

    private static ClusterTopology Import(string timing, [CallerFilePath] string here = "")
    {
        var files = Directory.GetFiles(Path.Combine(Path.GetDirectoryName(here)!, "..", "..", "..", "build", "demo", "lvs-dr-pair"));
        return Importer.Read(new ImportRequest
        {
            Name = "lvs-dr-pair",
            Timing = timing,
            Voters = [new("web1", PairNetwork.Address("web1")), new("web2", PairNetwork.Address("web2"))],
            Files =
                [.. files.Order(StringComparer.Ordinal).Select(f => new ImportFile(Path.GetFileName(f), File.ReadAllBytes(f), "0600"))],
        }).Topology!;
    }
}
