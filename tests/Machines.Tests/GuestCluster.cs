using System.Text.Json;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Machines.Tests;

/// <summary>Three guests that run the published agent under its own unit, without a portal: two directors and a voter.</summary>
internal static class GuestCluster
{
    public const string Unit = "clusterportal-agent";

    /// <summary>Heartbeats go over eth1. Guest 1 is preferred, and gets its groups back.</summary>
    public static void StartAgents(this MachineLab lab, params Group[] groups) => lab.StartAgents(Topology(lab, groups));

    /// <summary>Installs the program and the unit beside it by hand. Node I of the topology runs in guest I.</summary>
    /// <param name="variable">Names the program.</param>
    public static void StartAgents(this MachineLab lab, ClusterTopology topology, string variable = "CLUSTERPORTAL_AGENT")
    {
        using var samples = new Samples();
        lab.StartAgents(topology, samples, samples.Revision(topology: topology), variable);
    }

    /// <param name="samples">Has signed the revision, and can sign later ones.</param>
    public static void StartAgents(this MachineLab lab, ClusterTopology topology, Samples samples, RevisionEnvelope revision,
        string variable = "CLUSTERPORTAL_AGENT")
    {
        var program = Environment.GetEnvironmentVariable(variable);
        Assert.True(File.Exists(program), $"{variable} must name a published agent: use ./portal test NAME.");
        using var folder = new TemporaryFolder();
        var keys = Samples.Keys();
        var guests = Enumerable.Range(1, topology.Nodes.Count).ToList();
        foreach (var guest in guests)
        {
            var state = StateDirectory.Open(folder[$"{guest}/{Unit}"]);
            state.WriteIdentity(samples.Identity(topology.Nodes[guest - 1].Name));
            state.WriteKeyRing(keys);
            state.WriteRevision(revision);
        }

        Parallel.ForEach(guests, guest =>
        {
            lab.Copy(guest, "/usr/sbin", program);
            lab.Copy(guest, "/etc/systemd/system", $"{program}.service");
            lab.Copy(guest, "/var/lib", folder[$"{guest}/{Unit}"]);
            lab.Run(guest, $"systemctl enable --now {Unit}; sync -f /");
        });
    }

    /// <summary>One step of a take-over or hand-back. Null: the guest does not answer.</summary>
    public static Task<CommandResult?> CutOverAsync(this MachineLab lab, int guest, AgentCommand command) => Task.Run(() =>
        lab.Try(guest, $"{Unit} cut-over {command.Step} {string.Join(' ', command.Peers)} 2>&1 || true") switch
        {
            null => null,
            ['{', ..] json =>
                new CommandResult(Ok: true) { CutOver = JsonSerializer.Deserialize(json, ContractJson.Default.CutOverAnswer) },
            var error => new CommandResult(Ok: false, error),
        });

    public static Resource Patient(Resource resource) =>
        resource with { StartTimeoutMs = 120_000, StopTimeoutMs = 120_000, MonitorTimeoutMs = 120_000 };

    /// <summary>The voter asks, as a client would.</summary>
    public static void WaitForOwner(this MachineLab lab, string vip, int guest) => lab.Until(
        () => lab.Try(3, $"curl -sfm 3 http://{vip}:8000/hostname") == $"{lab.Name}{guest}",
        $"guest {guest} does not serve {vip}");

    /// <summary>The link ends in "(deleted)" while a replaced program runs.</summary>
    public static void WaitForPackagedAgent(this MachineLab lab, int guest) => lab.Until(
        () => lab.Try(guest, $"readlink /proc/$(systemctl show -p MainPID --value {Unit})/exe") == $"/usr/sbin/{Unit}",
        $"guest {guest} does not run the packaged agent");

    /// <summary>A unit that serves /etc, and so the guest's name, on port 8000.</summary>
    public static string WebUnit(string more = "") => $"""
        printf '[Service]\nExecStart=/bin/busybox httpd -f -p 8000 -h /etc\n{more}' >/etc/systemd/system/web.service
        """;

    public static ClusterTopology Topology(MachineLab lab, params Group[] groups) => new()
    {
        Name = "lab",
        Timing = new Timing { KeepaliveMs = 1_000, WarntimeMs = 5_000, DeadtimeMs = 12_000, InitdeadMs = 120_000 },
        Failback = new Failback { Mode = FailbackMode.On },
        Nodes = [.. lab.Guests.Select(guest => new Node
        {
            Name = $"{lab.Name}{guest}",
            Priority = 110 - (10 * guest),
            Roles = [guest <= 2 ? NodeRole.Director : NodeRole.Member],
            Addresses = [new NodeAddress("direct", $"10.77.1.{guest}")],
        })],
        Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast, Interface = "eth1" }],
        Groups = groups,
    };
}
