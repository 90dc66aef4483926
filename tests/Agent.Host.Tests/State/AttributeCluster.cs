using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.State;

/// <summary>Three directors without a portal that serve a VIP and keep the attribute x, on machines that can be switched off.</summary>
internal sealed class AttributeCluster : AgentCluster
{
    /// <summary>A cluster keeps attributes as soon as it declares a coordinated clone.</summary>
    private static readonly Group Clone = new()
    {
        Name = "copies",
        Disabled = true,
        Resources = [new OcfResource { Name = "db", Type = "database", OnEveryMember = true, Promotable = true, Coordinated = true }],
    };

    private readonly JoinSecret _secret = JoinSecret.ForNew(WithClone(1, 2, 3));

    public AttributeCluster()
        : base(hosts: 3)
    {
        Tool.Feed("#!/bin/sh\n[ $1 != monitor ] || exit 7\n", "install", "-D", "/dev/stdin", PathOf("ocf/resource.d/heartbeat/database"));
        Wrapper = _ => ["env", "OCF_ROOT=" + PathOf("ocf")];
        foreach (var host in Network.Hosts)
            _secret.Install(StateDirectory.Open(StateOf(host)), NameOf(host));
    }

    public static ClusterTopology Directors(params int[] hosts) => new()
    {
        Name = "lab",
        Timing = new Timing { KeepaliveMs = 250, WarntimeMs = 1_500, DeadtimeMs = 3_000, InitdeadMs = 4_000 },
        Failback = new Failback { Mode = FailbackMode.On },
        Nodes = [.. hosts.Select(host => NodeOf(host) with { Roles = [NodeRole.Director] })],
        Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast, Interface = "eth1" }],
        Groups = [new Group { Name = "web", Resources = [new IpResource { Name = "ip", Address = $"{Vip}" }] }],
    };

    public void PowerOn(params int[] hosts) => Array.ForEach(hosts, host => Start(host));

    public void PowerOff(params int[] hosts)
    {
        Array.ForEach(hosts, Kill);
        Array.ForEach(hosts, Network.Reboot);
    }

    public void Reinstall(int host)
    {
        Directory.Delete(StateOf(host), recursive: true);
        _secret.Install(StateDirectory.Open(StateOf(host)), NameOf(host));
    }

    /// <returns>What restores the snapshot.</returns>
    public Action Snapshot(int host)
    {
        var copy = PathOf($"snapshot-{host}");
        Tool.Run("sh", "-c", $"kill -STOP {this[host].Id}; cp -a {StateOf(host)} {copy}; kill -CONT {this[host].Id}");
        return () =>
        {
            Directory.Delete(StateOf(host), recursive: true);
            Directory.Move(copy, StateOf(host));
        };
    }

    /// <summary>On host 2, whether or not a answers. On a busy machine, a new agent answers the first question too late.</summary>
    public void ApplyNodes(params int[] hosts)
    {
        File.WriteAllText(PathOf("edit.json"), CanonicalJson.Write(WithClone(hosts)));
        var (before, said) = (Report(2).RevisionNumber, "");
        Wait.Until(() =>
        {
            said = Command(2, $"apply -f {PathOf("edit.json")} --without a --allow stop", exitCode: null);
            return StateDirectory.Open(StateOf(2)).ReadRevision()!.Number > before;
        }, () => said);
    }

    /// <summary>Each has a lease in a view of exactly these, and a client reaches the VIP on one of them.</summary>
    public void WaitForMembers(params int[] hosts) => Until(
        () => hosts.Contains(Owner ?? 0)
            && hosts.All(host => TryReport(host)?.Membership is { MayRun: true } view && view.ViewMembers.Count == hosts.Length),
        $"the hosts {string.Join(", ", hosts)} are no cluster");

    /// <summary>Until it is on the disks of these members.</summary>
    public void Write(string value, params int[] members)
    {
        WaitForMembers(members);
        Command(2, $"attribute x --set {value}");
        Until(() => members.All(host => StateDirectory.Open(StateOf(host)).ReadCore()?.Attributes?.Table?.Values
            .Any(one => one.Value == value) == true), "x is not stored");
    }

    public string Read(int host, int exitCode = 0) => Command(host, "attribute x", exitCode).Trim();

    private static ClusterTopology WithClone(params int[] hosts) => Directors(hosts) with { Groups = [.. Directors().Groups, Clone] };
}
