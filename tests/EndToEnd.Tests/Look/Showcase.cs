using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.EndToEnd.Tests.Look;

/// <summary>Invented clusters in the states that people have to understand at a glance.</summary>
public static class Showcase
{
    private const int ManyServers = 1_000;
    private const int ManyEvents = 10_000;

    /// <summary>Timing that the failovers of the samples fit.</summary>
    private static readonly Timing Fast = new() { KeepaliveMs = 100, WarntimeMs = 200, DeadtimeMs = 300, InitdeadMs = 3_000 };

    public static FakePortal Portal()
    {
        var topology = Addressed(Samples.Topology()) with { Timing = Fast };
        var portal = new FakePortal
        {
            Status = Samples.FailedOver() with
            {
                Topology = topology,
                Operations = Operations(),
                Demonstration = true,
                Readiness = TrafficSamples.AtRisk,
            },
            Document = new TopologyDocument(CanonicalJson.WriteIndented(topology), "\"12\"", 12),
            Files = [new("topology.json", "{}") { Said = [$"Health checks, and what happens when one fails: a dead server stays in the table."] }],
            Report = ImportSamples.Report(),
            PlanToGive = Plan(),
            PlanOf = document => PlanOfAddition(topology, CanonicalJson.Read(document)),
            Prediction = Prediction(),
            Presets = [new("firewall", [new("whole", [], 20), new("cuts", [new("web1", "web2")], 20)])],
        };
        portal.Status = SamplesServed.Observed(portal.Status);
        portal.Others.AddRange([Drifted(Named(Samples.Split(), "split")), Fresh(), Large(), Calm(), Blind(), Named(Guarded.Status(), "guarded"), Named(SamplesLarge.Status("shops"), "shops")]);
        portal.Others.AddRange(
            [Anycast(), Named(SamplesShapes.Pair(), "pair"), Named(SamplesShapes.Database(), "database"),
                Named(SamplesShapes.Wide(), "wide"), Named(SamplesShapes.WebOnNfs(), "intranet"), Named(SamplesShapes.Machines(), "kvm")]);
        portal.Others.Add(Named(SamplesShapes.Watched(), "watched"));
        portal.Others.Add(Acknowledged(Named(SamplesChecked.Pair(failing: "lb2"), "proxy")));
        portal.Earlier[1] = topology with { Description = "before the revision that an incident names" };
        portal.Defaults = new(["ops@example.net", "https://chat.example.net/***"], IsChinese: false, Version: 1);
        portal.History.AddRange([Check(7, EventKind.CheckFailed), Check(6.5, EventKind.CheckRecovered), Check(0.03, EventKind.CheckFailed)]);
        portal.History.Add(Samples.Event(-2_000, "lvs-master", EventKind.TableDrift, EventSeverity.Warning, ("what", Sentence.Text($"{"192.168.2.254:80"}, server {"192.168.2.252:80"}: is missing"))) with { At = Samples.Now.AddMinutes(-9) });
        portal.History.AddRange(Enumerable.Range(1, ManyEvents).Select(i => Samples.Events()[i % 5] with { Id = -i, At = Samples.Now.AddSeconds(-60 - (i * 7)) }));
        return portal;
    }

    private static ClusterStatus Acknowledged(ClusterStatus status)
    {
        var data = new Dictionary<string, string> { ["reason"] = "node-lost", ["subject"] = "lb2", ["severity"] = "warning" };
        var alert = new ClusterAlert(ProblemCode.NodeLost, "lb2", Samples.Now.AddMinutes(-9), data)
        {
            Acknowledgement = new("ada", Samples.Now.AddMinutes(-5), "I am correcting haproxy.cfg"),
        };
        return status with { Alerts = new([alert], []) };
    }

    /// <summary>Somebody is at work with ipvsadm.</summary>
    private static ClusterStatus Drifted(ClusterStatus status) => status with
    {
        Nodes = [.. status.Nodes.Select(n => n.Name != "lvs-master" ? n : n with { Report = n.Report! with { Table = n.Report.Table with { Drift = [Sentence.Text($"{(Sentence)$"{"192.168.2.254:80"}, server {"192.168.2.250:80"}"}: {(Sentence)$"weight"} is {5}, expected {0}")] } } })],
    };

    private static ClusterStatus Named(ClusterStatus status, string name) => status with
    {
        Cluster = status.Cluster with { Id = Guid.NewGuid(), Name = name },
        Topology = Addressed(status.Topology) with { Name = name },
    };

    /// <summary>With their addresses, the sample's voters are recognised as its real servers.</summary>
    private static ClusterTopology Addressed(ClusterTopology topology)
    {
        return topology with { Nodes = [.. topology.Nodes.Select(WithAddress)] };

        static Node WithAddress(Node node) => node switch
        {
            { Name: "web1", Addresses: [] } => node with { Addresses = [new("eth0", "192.168.2.252")] },
            { Name: "web2", Addresses: [] } => node with { Addresses = [new("eth0", "192.168.2.253")] },
            _ => node,
        };
    }

    /// <summary>A new service interrupts nothing. Any other change gets the plan with every kind of warning.</summary>
    private static TopologyPlan PlanOfAddition(ClusterTopology before, ClusterTopology draft)
    {
        if (draft.VirtualServices.Count != before.VirtualServices.Count + 1)
            return Plan();
        return new([], [new("/virtualServices/" + draft.VirtualServices[^1].Name, "added", null, "{}")]);
    }

    private static ClusterEvent Check(double hours, string kind)
    {
        var (at, order) = (Samples.Now.AddHours(-hours), (long)(-hours * 1_000));
        return Samples.Event(order - 1_000, "lvs-backup", kind, kind == EventKind.CheckFailed ? EventSeverity.Warning : EventSeverity.Info, ("service", "http"), ("server", "192.168.2.253:80"), ("detail", kind == EventKind.CheckFailed ? Sentence.Text($"connection refused") : "http 200")) with { At = at, Order = order };
    }

    /// <summary>Just created: no agent yet.</summary>
    private static ClusterStatus Fresh()
    {
        var status = Named(Samples.Healthy(), "fresh");
        return status with { Nodes = [.. status.Nodes.Select(n => new NodeStatus { Name = n.Name })], RecentEvents = [], Failovers = [] };
    }

    /// <summary>No agent reaches the portal, and the portal not its database.</summary>
    private static ClusterStatus Blind()
    {
        var status = Named(Samples.Healthy(), "blind");
        return status with { PortalTrouble = "database-away", Nodes = [.. status.Nodes.Select(n => n with { Connected = false, ReportedAt = Samples.Now.AddMinutes(-3) })] };
    }

    /// <summary>Both directors are active, and one has lost one of two routers.</summary>
    private static ClusterStatus Anycast()
    {
        var status = Named(Calm(), "anycast");
        var owner = status.Nodes[0].Report!;
        var groups = status.Topology.Groups
            .Select(g => g with { Resources = [.. g.Resources.Select(r => r with { OnEveryMember = true })] });
        return status with
        {
            Topology = status.Topology with { Routing = new() { Daemon = BgpDaemon.Bird }, Groups = [.. groups] },
            Nodes = [.. status.Nodes.Select((node, i) => i > 1 ? node : node with { Report = Active(node.Report!, isWhole: i == 0) })],
        };

        NodeReport Active(NodeReport report, bool isWhole) => report with
        {
            Groups = owner.Groups,
            Table = owner.Table,
            Addresses = [.. owner.Addresses.Select(vip => vip with { Anycast = true })],
            Routing = new(Answers: true, [Peering(1, isUp: true), Peering(2, isWhole)], [], []),
        };

        static PeeringReport Peering(int router, bool isUp) =>
            new($"router{router}", $"10.0.{router}.1", isUp ? "Established" : "Active") { CarriesIpv4 = isUp, Bfd = isUp ? "Up" : "Down" };
    }

    private static ClusterStatus Calm()
    {
        var status = Named(Samples.Healthy(), "calm");
        return status with { Nodes = [.. status.Nodes.Select(n => n with { Report = n.Report! with { Checks = [] } })] };
    }

    private static ClusterStatus Large()
    {
        var status = Named(Samples.Healthy(), "large");
        var service = status.Topology.VirtualServices[0];
        var servers = Enumerable.Range(0, ManyServers).Select(i => new RealServer { Address = $"10.1.{i / 250}.{(i % 250) + 1}" }).ToList();
        return status with { Topology = status.Topology with { VirtualServices = [service with { RealServers = servers }] } };
    }

    private static IReadOnlyList<ClusterOperation> Operations() =>
    [
        new()
        {
            Id = Guid.NewGuid(), Kind = OperationKind.Apply, Subject = "13", By = "ada", Why = "more for web1", StartedAt = Samples.Now.AddSeconds(-9), State = OperationState.Running, MayCancel = true, Revision = 13,
            Steps = [new("web1", OperationState.Done), new("web2", OperationState.Done), new("lvs-backup", OperationState.Running, Sentence.Text($"checking health")), new("lvs-master", OperationState.Waiting, Sentence.Text($"disconnected; gets the revision when it reconnects"))],
        },
        new()
        {
            Id = Guid.NewGuid(), Kind = OperationKind.Drill, Subject = "firewall", By = "li", StartedAt = Samples.Now.AddMinutes(-12), EndedAt = Samples.Now.AddMinutes(-11), State = OperationState.Done,
            Steps = [new("whole", OperationState.Done), new("cuts", OperationState.Done)],
            Drill = [Step("whole", [], quorate: true), Step("cuts", [new("web2", "lvs-master"), new("web2", "lvs-backup"), new("web2", "web1")], quorate: false)],
        },
        new()
        {
            Id = Guid.NewGuid(), Kind = OperationKind.SelfTest, Subject = "http", By = "li", StartedAt = Samples.Now.AddMinutes(-40), EndedAt = Samples.Now.AddMinutes(-40).AddSeconds(3), State = OperationState.Done,
            Steps = [new("lvs-backup", OperationState.Done)],
            Findings = [Sentence.Text($"{"web1 (192.168.2.252:80)"} answers requests to {"192.168.2.254"} after {0.8} ms."), "web2 (192.168.2.253:80) answers on its own address, but not a test from 192.168.2.250 to 192.168.2.254. Check that it has that address on lo and listens there, and that its firewall admits the test.", Sentence.Text($"Only this node answers for {"192.168.2.254"}.")],
        },
        new()
        {
            Id = Guid.NewGuid(), Kind = OperationKind.Drain, Subject = "http/192.168.2.252:80", By = "li", StartedAt = Samples.Now.AddDays(-2), EndedAt = Samples.Now.AddDays(-1), State = OperationState.Failed,
            Steps = [new("cluster", OperationState.Failed, Sentence.Text($"{37} connections are still open"))],
            Error = Sentence.Text(
                $"The action was requested but has not finished after {24} hours: {(Sentence)$"{37} connections are still open"}."),
        },
    ];

    private static DrillStepReport Step(string name, IReadOnlyList<LinkCut> cuts, bool quorate)
    {
        string[] left = quorate ? ["lvs-master", "lvs-backup", "web1", "web2"] : ["lvs-master", "lvs-backup", "web1"];
        List<PredictedPartition> partitions = [new(left, left.Length, 3, true, "lvs-master")];
        if (!quorate)
            partitions.Add(new(["web2"], 1, 3, false, null));
        var outcome = new DrillOutcome(partitions, [new("lvs", "lvs-master")]);
        return new DrillStepReport(name, cuts, outcome, outcome, AsPredicted: true);
    }

    private static TopologyPlan Plan() => new([new("/timing/warntimeMs", "warntime-too-long", Sentence.Text($"warntime ({1000} ms) is not below deadtime ({900} ms): no heartbeat will ever be reported as late."), "warning")], [new("/nodes/lvs-master/priority", "changed", "200", "210")])
    {
        Nodes =
        [
            new("web1", 1, "idle", []), new("web2", 1, "idle", []),
            new("lvs-backup", 2, "owner", [new("IPVS_CMD_SET_DEST 192.168.2.252:80 weight 5", "ipvsadm -e -t 192.168.2.254:80 -r 192.168.2.252:80 -g -w 5")]),
            new("lvs-master", 0, "away", []),
        ],
        Moves = [new("lvs", "lvs-backup", "lvs-master", "preferred", [Samples.Vip], 12)],
        Hurt = [new("lvs-backup", "http", "192.168.2.253:80", 37, "server-removed")],
        Timing = new TimingReview(new Timing(), new Timing { DeadtimeMs = 900 }, [new("lvs-backup", "web2", 640, 3)]),
    };

    private static WhatIfAnswer Prediction() => new()
    {
        Notes = [Sentence.Text($"{"lvs-master"} is assumed to be off, because no node receives its heartbeats.")],
        Partitions = [new(["lvs-backup", "web1"], 2, 3, false, null), new(["web2"], 1, 3, false, null)],
        Groups = [new("lvs", "lvs-backup", null, null, Samples.Candidates())],
        Services = [new("http", ["192.168.2.252:80"], null)],
        Timeline = [new(2_000, "lvs-backup", EventKind.NodeDead, EventSeverity.Warning, new Dictionary<string, string>(StringComparer.Ordinal) { ["peer"] = "web2", ["sinceMs"] = "2000" }), new(2_001, "lvs-backup", EventKind.QuorumLost, EventSeverity.Error, new Dictionary<string, string>(StringComparer.Ordinal))],
    };
}
