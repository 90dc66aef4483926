using System.Reflection;
using System.Text.Json.Serialization;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Alerting;

/// <summary>
/// What a node's report can say is wrong becomes a problem and an alert. Every field and enum value that a report can hold is either in
/// <see cref="Faults"/>, with a report that shows it, or in <see cref="Harmless"/>, with the reason.
/// </summary>
public sealed class ReportedFaultTests
{
    private const string Vip = "192.0.2.100";

    private static readonly ClusterTopology Topology = Samples.Topology("c") with
    {
        PingGroups = [new() { Name = "gateway", Addresses = ["192.0.2.1"] }],
        FenceDevices = [new() { Name = "pdu", Agent = "fence_apc" }],
        Routing = new() { Daemon = BgpDaemon.Bird, Peerings = ["tor"] },
    };

    private static readonly VirtualService Http = Topology.VirtualServices[0];
    private static readonly ConditionReport Failing =
        new() { Group = "vip", Name = "app", Kind = "script", State = ConditionState.Failing };
    private static readonly GroupReport Started = new() { Group = "vip", State = GroupState.Started };
    private static readonly ResourceReport App = new() { Group = "vip", Resource = "app", State = GroupState.Started };
    private static readonly PeeringReport Session = new("tor", "192.0.2.1", "Established") { CarriesIpv4 = true };
    private static readonly RoutingReport Daemon = new(Answers: true, [Session], [], []);

    private static readonly ClusterStatus Healthy =
        Pictures.Healthy(Topology, "lb1").With("lb1", report => report.Serving().Directing(Http));

    /// <summary>By the members that tell of the fault: its problem, and how the owner's report shows it.</summary>
    private static readonly Dictionary<string, (string Code, Func<NodeReport, NodeReport> Show)> Faults = new(StringComparer.Ordinal)
    {
        ["NodeReport.Warnings"] = ("newer", r => r with { Warnings = ["newer"] }),
        ["NodeReport.RevisionNumber"] = ("revision-behind", r => r with { RevisionNumber = 0 }),
        ["MembershipReport.Quorate"] = ("node-partitioned", r => r with { Membership = r.Membership with { Quorate = false } }),
        ["MembershipReport.Partition"] = ("quorum-twice", r => r with { Membership = r.Membership with { Partition = ["other"] } }),
        ["MembershipReport.Standby CandidateReport.Verdict CandidateReport.Reason"] = ("node-standby", r => Excluded(r, "standby")),
        ["MembershipReport.Maintenance"] = ("node-maintenance", r => Excluded(r, "maintenance") with
        {
            Membership = r.Membership with { Maintenance = true },
        }),
        ["PathReport.State PathState.Down"] = ("path-down", r => Path(r, PathState.Down)),
        ["PathState.ReceiveOnly"] = ("path-down", r => Path(r, PathState.ReceiveOnly)),
        ["PathState.Unknown"] = ("path-down", r => Path(r, PathState.Unknown)),
        ["GroupReport.State GroupState.Stopped"] = ("group-down", r => In(r, GroupState.Stopped)),
        ["GroupState.Starting"] = ("group-down", r => In(r, GroupState.Starting)),
        ["GroupState.Stopping"] = ("group-down", r => In(r, GroupState.Stopping)),
        ["GroupState.Failed"] = ("group-failed", r => In(r, GroupState.Failed)),
        ["GroupState.Blocked"] = ("group-blocked", r => In(r, GroupState.Blocked)),
        ["GroupReport.FailCount GroupReport.Failures GroupReport.Error"] =
            ("group-failed", r => r with { Groups = [Started with { FailCount = 1, Failures = 2, Error = "exit code 1" }] }),
        ["GroupReport.MissingVips"] =
            ("group-incomplete", r => r with { Groups = [Started with { RunsUpTo = "address", MissingVips = ["address"] }] }),
        ["GroupReport.RunsUpTo"] = ("group-incomplete", r => r with { Groups = [Started with { RunsUpTo = "address" }] }),
        ["PlacementReport.WaitingFor"] =
            ("group-down", r => r with { Placement = [new() { Group = "vip", WaitingFor = WaitReasons.NoCandidate }] }),
        ["AddressReport.Set"] = ("address-nowhere", r => r with { Addresses = [r.Addresses[0] with { Set = false }] }),
        ["AddressReport.GateOpen"] = ("address-nowhere", r => r with { Addresses = [r.Addresses[0] with { GateOpen = false }] }),
        ["ResourceReport.Impaired"] = ("resource-impaired", r => r with { Resources = [App with { Impaired = true }] }),
        ["ConditionReport.State ConditionState.Failing"] = ("condition-failed", r => r with { Conditions = [Failing] }),
        ["ConditionReport.RulesOut RoutingReport.Answers"] = ("routing-down", r => r with
        {
            Routing = Daemon with { Answers = false },
            Conditions = [Failing with { Kind = ConditionReport.RoutingKind, RulesOut = true }],
        }),
        ["PingReport.Reachable"] = ("ping-group-down", r => r with { Pings = [new("gateway", Reachable: false, null)] }),
        ["VipObservation.Lossy"] = ("partly-served", r => r with
        {
            Observations = [new("vip", ClientTest.Echo, ObservationState.Answered) { Addresses = [Vip], Lossy = true }],
        }),
        ["TrafficReport.Stalls"] = ("not-served", r => r with { Traffic = [new("vip", Vip, 80) { Stalls = true }] }),
        ["TrafficReport.LostRoute"] = ("not-served", r => r with { Traffic = [new("vip", Vip, 80) { LostRoute = "0.0.0.0/0" }] }),
        ["VipObservation.LinkSilent"] = ("link-silent", r => r with
        {
            Observations = [new("vip", ClientTest.Echo, ObservationState.Failed) { Addresses = [Vip], Worked = true, LinkSilent = true }],
        }),
        ["VipObservation.State VipObservation.Worked ObservationState.Failed"] = ("not-served", r => r with
        {
            Observations = [new("vip", ClientTest.Echo, ObservationState.Failed) { Addresses = [Vip], Worked = true }],
        }),
        ["FenceReport.Ok"] = ("fence-device-down", r => r with { FenceDevices = [new("pdu", Ok: false, "timed out", r.At)] }),
        ["PreflightFinding.Grade"] = ("host-unready", r => r with { Preflight = [new(PreflightCheck.Resources, "bad", "no app")] }),
        ["CutOverReport.Observing"] =
            ("observing", r => In(r, GroupState.Stopped) with { CutOver = new() { Observing = true, Groups = ["vip"] } }),
        ["TableReport.Kind TableKind.Memory"] = ("not-balanced", r => r with { Table = r.Table with { Kind = TableKind.Memory } }),
        ["TableReport.Drift"] = ("table-drift", r => r with { Table = r.Table with { Drift = ["weight is 5, wanted 1"] } }),
        ["ServiceReport.Refused"] = ("table-refused", r => Row(r, row => row with { Refused = ["no such scheduler"] })),
        ["DestinationReport.Weight"] =
            ("service-dead", r => Row(r, row => row with { Destinations = [row.Destinations[0] with { Weight = 0 }] })),
        ["DestinationReport.Fallback"] = ("service-dead", r => Row(r,
            row => row with { Destinations = [row.Destinations[0] with { Remote = "127.0.0.1:80", Fallback = true }] })),
        ["CheckReport.State CheckState.Down"] = ("server-down", r => r.Directing(Http, "192.0.2.21:80")),
        ["CheckReport.CertificateEnds"] =
            ("certificate-expired", r => r with { Checks = [r.Checks[0] with { CertificateEnds = r.At.AddSeconds(-1) }] }),
        ["ConditionReport.CertificateEnds"] =
            ("certificate-expired", r => r with { Conditions = [Failing with { State = ConditionState.Passing, CertificateEnds = r.At }] }),
        ["VipObservation.CertificateEnds"] = ("certificate-expired", r => r with
        {
            Observations = [new("vip", ClientTest.Check, ObservationState.Answered) { Addresses = [Vip], CertificateEnds = r.At }],
        }),
        ["PeeringReport.CarriesIpv4 PeeringReport.CarriesIpv6"] =
            ("peering-down", r => r with { Routing = Daemon with { Peerings = [Session with { CarriesIpv4 = false }] } }),
        ["RoutingReport.UnknownPeerings"] = ("peering-unknown", r => r with { Routing = Daemon with { UnknownPeerings = ["tor"] } }),
        ["ConditionReport.RetriesExhausted"] = ("delivery-failed", r => r with
        {
            Conditions = [Failing with { Kind = ConditionReport.DeliveryKind, RulesOut = true, RetriesExhausted = true }],
        }),
        ["RoutingReport.Stray"] = ("stray-route", r => r with { Addresses = [], Routing = Daemon with { Stray = [Vip] } }),
        ["RoutingReport.Unannounced"] = ("not-announced", r => r with { Routing = Daemon with { Unannounced = [Vip] } }),
        ["CloudReport.State CloudState.Failed"] = ("not-attached", r => r with { Cloud = [new("vip", Vip, CloudState.Failed)] }),
        ["CloudState.Attaching"] = ("not-attached", r => r with { Cloud = [new("vip", Vip, CloudState.Attaching)] }),
        ["CloudState.Unknown"] = ("attach-unknown", r => r with { Cloud = [new("vip", Vip, CloudState.Unknown)] }),
    };

    /// <summary>The reason, then types with their members.</summary>
    private static readonly (string Why, string[] Members)[] Harmless =
    [
        ("It says what or when, not how well.",
        [
            "NodeReport: Node Incarnation Sequence At AgentVersion UptimeMs MaxGroups WatchdogMs RevisionHash KeyIds",
            "MembershipReport: ViewTerm ViewMembers", "PeerReport: Node", "PathReport: Path", "GroupReport: Group",
            "PlacementReport: Group Target", "CandidateReport: Node Score Weight", "AddressReport: Address Interface Anycast",
            "TableReport: Forwarded SyncDaemons", "ServiceReport: Name Protocol Local Scheduler Flags ReadAt",
            "DestinationReport: Remote Forward", "CheckReport: Service RealServer Since At", "PingReport: Group",
            "PeeringReport: Name Neighbour RouterId", "CloudReport: Group Address", "ResourceReport: Resource Group Since At",
            "ConditionReport: Group Name Kind Weight Since", "FenceReport: Device At", "PreflightFinding: Check",
            "VipObservation: Group Test Addresses Service OnLink Since AnsweredAt Port Shows Owner MeasuresDowntime",
            "ClientTest: Neighbour Echo Check",
            "TrafficReport: Group Address Port RealServer",
        ]),
        ("It is a good state.",
        [
            "PathState: Up", "GroupState: Started", "TableKind: None Kernel", "CheckState: Up", "CloudState: Ready",
            "ConditionState: Passing", "RoutingReport: Announced", "ObservationState: Answered Local",
        ]),
        ("A timeout or a count of tries ends it, in a good state or a fault.",
            ["CheckState: Unknown Failing", "ConditionState: Pending Settling", "ObservationState: Pending"]),
        ("It is a measurement or history. Thresholds turn it into a state or a warning.",
        [
            "NodeReport: Counters LoopLateness ResourceTimes", "MembershipReport: LeaseRemainingMs PromisesMs",
            "PeerReport: LastHeardMs Missed", "PathReport: LastHeardMs RoundTripMs JitterMs LossPercent Received",
            "AddressReport: GateRemainingMs", "ServiceReport: Statistics", "PingReport: RoundTripMs",
            "DestinationReport: ActiveConnections InactiveConnections PersistentConnections Statistics",
            "CheckReport: DurationMs FailuresInARow",
        ]),
        ("It explains a fault that another field reports.",
        [
            "GroupReport: FailedResource FailedAtUptimeMs Crashed", "PlacementReport: WaitingOn WaitRemainingMs Cause Remedies",
            "CandidateReport: Condition", "CheckReport: Detail Said FailsSelfTest", "PeeringReport: State Bfd",
            "CloudReport: Detail", "MembershipReport: StandbyResource", "CopyReport: SettingRefusal",
            "ResourceReport: Detail", "ConditionReport: Detail", "FenceReport: Detail", "PreflightFinding: Detail",
        ]),
        ("The node is no observer. If no other is, the VIP is unverified for this reason.",
            ["ObservationState: Unable", "VipObservation: Detail"]),
        ("Only the OCF agent knows what it means. The score is also a condition of the primary's group.",
            ["CopyReport: Resource Primary Score", "AttributeReport: Name Value Lifetime Node"]),
        ("The state of its group follows it.", ["ResourceReport: State", "MembershipReport: MayRun Removed"]),
        ("The rules for nodes and quorum read it in all reports together. ScenarioViewTests compares them with the hosts.",
            ["PeerReport: Up", "MembershipReport: Votes VotesNeeded VotesTotal Coordinator ViewInstalled"]),
        ("The rule for sync-unheard compares it between two reports. VipDeliveryTests shows that.", ["TableReport: SyncUnheard"]),
        ("It is weighed against other nodes' reports. ServedEvidenceTests shows that.",
        [
            "VipObservation: Failure Rejected", "TrafficReport: Completes Delivers Unanswered", "NodeReport: Routes",
            "ServedEvidence: Neighbour Ping Traffic Port HealthPath Check", "TestFailure: Unreachable Refused NoAnswer Error",
        ]),
        ("A standby's result is compared with the owner's. NeglectedStandbyTests shows that.", ["NodeReport: PortTests"]),
        ("It is compared with the other copies. CopyProblemTests shows that.", ["CopyReport: Asynchronous Alone CommitAlone"]),
        ("A warning of the node goes with it.", ["GroupReport: DeferredEdit CopyAdopted", "CopyReport: Replicating NeededStandbys"]),
        ("The node has lost its lease, which is the fault. PauseTests shows how a hold is told.", ["GroupReport: HoldRemainingMs"]),
        ("The node is lost, which is the fault. It only tells how long a confirmation would wait.", ["PeerReport: ConfirmationWaitMs"]),
        ("It only tells how early the certificate's end is a warning. CertificateWarningTests shows that.",
            ["CheckReport: CertificateBegins", "ConditionReport: CertificateBegins", "VipObservation: CertificateBegins"]),
        ("An operator has set it. The problem group-pinned says so.", ["PlacementReport: PinnedTo"]),
        ("It is weighed against the topology and the releases of all agents. ManualFailoverTests shows that.", ["PlacementReport: Risk"]),
        ("It counts only while other software runs the cluster. WatchedClusterTests shows that.", ["CutOverReport: Watch"]),
        ("The cut-over shows it, while the cluster has the problem observing.",
            ["CutOverReport: Predecessors Retired Groups PartialGroups Differences Obstacles"]),
    ];

    public static TheoryData<string> FaultNames => [.. Faults.Keys];

    [Fact]
    public void Every_field_and_enum_value_of_a_report_has_a_decision()
    {
        var harmless = Harmless.SelectMany(reason => reason.Members)
            .Select(line => line.Split([':', ' '], StringSplitOptions.RemoveEmptyEntries))
            .SelectMany(words => words.Skip(1).Select(member => $"{words[0]}.{member}")).ToList();
        List<string> decided = [.. Faults.Keys.SelectMany(members => members.Split(' ')), .. harmless];
        var members = MembersOf(typeof(NodeReport), harmless).Distinct(StringComparer.Ordinal).ToList();

        var open = members.Except(decided, StringComparer.Ordinal).ToList();
        Assert.True(open.Count == 0,
            $"Can {string.Join(", ", open)} say that something is wrong? Then add a rule and a row to Faults, otherwise to Harmless.");
        Assert.Equal(members.Order(StringComparer.Ordinal), decided.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_reports_without_a_fault_are_healthy() => Assert.Empty(ClusterView.Of(Healthy.With("lb1", r => r with
    {
        Routing = Daemon,
        Resources = [App],
        Pings = [new("gateway", Reachable: true, 1)],
    })).Problems);

    [Theory]
    [MemberData(nameof(FaultNames))]
    public void A_fault_is_a_problem_that_changes_the_verdict(string members)
    {
        var (code, show) = Faults[members];
        var status = Healthy.With("lb1", show);
        var view = ClusterView.Of(status);

        Assert.Contains(code, view.Problems.Where(p => p.Severity > ProblemSeverity.Info).Select(p => p.Code), StringComparer.Ordinal);
        Assert.NotEqual("good", view.Verdict.Grade, StringComparer.Ordinal);
        if (code is not (ProblemCode.NodeStandby or ProblemCode.NodeMaintenance or ProblemCode.Observing)) // set by an operator
            Assert.NotEmpty(AlertConditions.Of(status, Pictures.Now, 45));
    }

    /// <summary>A field that holds records stands for their fields, unless it is harmless as a whole.</summary>
    private static IEnumerable<string> MembersOf(Type type, List<string> harmless)
    {
        foreach (var property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(IsSent))
        {
            var name = $"{type.Name}.{property.Name}";
            var inner = property.PropertyType.GetGenericArguments().LastOrDefault(property.PropertyType);
            var isRecord = !inner.IsEnum && inner.Assembly == type.Assembly && !harmless.Contains(name, StringComparer.Ordinal);
            IEnumerable<string> names = isRecord ? MembersOf(inner, harmless)
                : [name, .. (inner.IsEnum ? Enum.GetNames(inner) : []).Select(value => $"{inner.Name}.{value}")];
            foreach (var member in names)
                yield return member;
        }
    }

    private static bool IsSent(PropertyInfo property) => !property.Name.StartsWith("Keyed", StringComparison.Ordinal)
        && property.GetCustomAttribute<JsonIgnoreAttribute>() is not { Condition: JsonIgnoreCondition.Always };

    private static NodeReport In(NodeReport report, GroupState state) => report with { Groups = [Started with { State = state }] };

    private static NodeReport Path(NodeReport report, PathState state) =>
        report with { Peers = [new() { Node = "lb2", Up = true, Paths = [new() { Path = "lan", State = state }] }] };

    private static NodeReport Excluded(NodeReport report, string reason) =>
        report with { Placement = [new() { Group = "vip", Candidates = [new("lb1", "ruled-out", null, reason)] }] };

    private static NodeReport Row(NodeReport report, Func<ServiceReport, ServiceReport> change) =>
        report with { Table = report.Table with { Services = [change(report.Table.Services[0])] } };
}
