using ClusterPortal.Benchmarks.Probes;

namespace ClusterPortal.Benchmarks.Failover;

/// <summary>ClusterPortal's own agents, with the gate, four voters and the portal connected.</summary>
public sealed class Product(Lab lab, PortalClient portal, string agentProgram, string dataFolder) : IContender
{
    public string Name => "ClusterPortal";

    public string Address => "192.168.2.254";

    public string Heartbeats => SentHeartbeats.OfAgents;

    public IReadOnlyList<Fault> Faults =>
    [
        new("power loss", c => lab.DemoAsync(c, "kill", Lab.Master), lab.PowerOnAsync),
        new("link cut", c => lab.DemoAsync(c, "cut", Lab.Master), c => lab.DemoAsync(c, "plug", Lab.Master)),
        new("standby (stop)", c => AgentAsync(c, "standby", "--no-wait"), c => AgentAsync(c, "online")),
        new("planned move", c => MoveAsync(Lab.Backup, c), c => MoveAsync(Lab.Master, c)),
        new("kill -9 of the daemon", c => lab.DemoAsync(c, "kill-agent", Lab.Master), _ => Task.CompletedTask, Moves: false),
        new("SIGSTOP of the daemon", c => lab.DemoAsync(c, "pause-agent", Lab.Master), c => lab.DemoAsync(c, "resume-agent", Lab.Master)),
        new("restart of the daemon", c => AgentAsync(c, "restart"), _ => Task.CompletedTask, Moves: false),
    ];

    /// <value>From saving the timing to the last agent's word that it holds it.</value>
    public List<TimeSpan> TimesToApply { get; } = [];

    public async Task StartAsync(TimeSpan keepalive, CancellationToken cancellationToken)
    {
        TimesToApply.Add(await portal.SetTimingAsync(keepalive, cancellationToken));
        await Task.Delay(TimeSpan.FromSeconds(5), cancellationToken); // leases of the timing before outlast it
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // The primary has the highest priority, and coordinates.
    private async Task MoveAsync(string node, CancellationToken cancellationToken) =>
        await AgentAsync(cancellationToken, "move", await portal.GroupAsync(cancellationToken), node, "--no-wait");

    private Task<string> AgentAsync(CancellationToken cancellationToken, params string[] command) =>
        lab.DemoAsync(cancellationToken, ["run", Lab.Master, agentProgram, .. command, "--state-dir", Path.Combine(dataFolder, "nodes", Lab.Master)]);
}
