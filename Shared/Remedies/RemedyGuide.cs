using ClusterPortal.Shared.Contracts;
using static ClusterPortal.Shared.Remedies.ProblemRemedies;

namespace ClusterPortal.Shared.Remedies;

/// <summary>
/// The remedy for a problem's or warning's code without a cluster at hand, for the dashboard's help and the manual.
/// In every remedy, double quotes mark a command or a setting.
/// </summary>
public static class RemedyGuide
{
    private const string Node = "NODE";
    private const string Group = "GROUP";

    /// <summary>Null for an unknown code.</summary>
    public static Sentence? For(string code) =>
        Usual(code).Concat([Hint(code), Command(code)]).OfType<Sentence>().ToList() is [_, ..] parts ? Sentence.Join(parts) : null;

    private static Sentence?[] Usual(string code) => code switch
    {
        ProblemCode.NoQuorum => [BringMissingBack(Node), RestoreHeartbeats],
        ProblemCode.AddressTwice or ProblemCode.GroupTwice => [EndSplitBrain],
        ProblemCode.NoCoordinator => [CheckView],
        ProblemCode.RevisionUnknown => [RecoverRevision],
        ProblemCode.ClusterSilent => [CheckPortalLink],
        ProblemCode.WaitingForAgents or ProblemCode.NoAgent => [InstallAgent(Node)],
        ProblemCode.Observing => [TakeOver],
        ProblemCode.PreviousQuorumRule => [StartAgent(Node)],
        ProblemCode.NodePartitioned or ProblemCode.QuorumTwice => [RestoreHeartbeats],
        ProblemCode.NodeLost => [CheckNode(Node)],
        ProblemCode.NodeObserving => [EndObserving(Node)],
        ProblemCode.NodeStandby => [BringOnline(Node), ReturnToService(Node)],
        ProblemCode.NodeMaintenance => [EndMaintenance(Node)],
        ProblemCode.PingLost => [RestorePing(Node)],
        ProblemCode.AgentAway => [AskAgent(Node)],
        ProblemCode.AgentTooOld => [InstallPreviousRelease(Node)],
        ProblemCode.RevisionBehind => [FindRejection],
        ProblemCode.TableDrift => [EndDrift],
        ProblemCode.NotBalanced => [LoadIpvs],
        ProblemCode.PathDown => [CheckPath],
        ProblemCode.FenceDeviceDown => [CheckFenceDevice],
        ProblemCode.RoutingDown => [StartRouting(Node), CheckPeering],
        ProblemCode.PeeringDown => [CheckPeering],
        ProblemCode.PeeringUnknown => [CorrectPeerings],
        ProblemCode.NotAnnounced => [ExportVips],
        ProblemCode.StrayRoute => [WithdrawRoute(Node)],
        ProblemCode.DeliveryFailed => [FixDelivery(Node), CleanUp(Group, Node)],
        ProblemCode.FewerDirectors => [MakeAvailable(Node)],
        ProblemCode.TablesDiffer => [AlignTables],
        ProblemCode.SyncUnheard => [ConnectSync],
        ProblemCode.NotAttached or ProblemCode.AttachUnknown => [FixAttach(Node)],
        ProblemCode.ProbePortClosed => [FreeProbePort],
        ProblemCode.GroupBlocked =>
            [$"If a stop failed: {CleanUp(Group, Node)} If a lost node may still run the group: {ConfirmFenced(Node)}"],
        ProblemCode.AddressNowhere => [CheckInterface(Node)],
        ProblemCode.NotServed => [CheckOwner(Node), CheckForwarding(Node), CheckNat(Node), AnnounceAgain(Node)],
        ProblemCode.PartlyServed =>
            [CheckObserver(Node), AdmitObservers(Node, Group), OpenPort(Group), AnswerAtVip(Group), CheckStalledServer("SERVER"),
                CheckReturnPath(Node)],
        ProblemCode.LinkSilent => [CheckObserver(Node)],
        ProblemCode.RoutesDiffer => [EqualRoutes],
        ProblemCode.GroupFailed => [CleanUp(Group, Node)],
        ProblemCode.GroupIncomplete => [FixAppended],
        ProblemCode.CloneIncomplete => [Wait],
        ProblemCode.NoStandby => [MakeAvailable(Node)],
        ProblemCode.GroupPinned => [Release],
        ProblemCode.ConditionFailed => [FixCondition(Node)],
        ProblemCode.ServiceDead => [StartAnyServer, RaiseWeight, AwaitTable(Node), HoldService],
        ProblemCode.ServerDown => [StartServer, PrepareServer, ReturnToService("SERVER"), ReachServers(Node)],
        ProblemCode.ServersUnreachable => [ReachServers(Node)],
        ProblemCode.ResourceImpaired => [RepairResource],
        ProblemCode.PingGroupDown => [CheckPingGroup],
        ProblemCode.TableRefused => [FixRefusal],
        ProblemCode.ServerLost => [AwaitCheck],
        _ => Preventive(code),
    };

    /// <summary>For what would fail only later, and for the nodes' own warnings.</summary>
    private static Sentence?[] Preventive(string code) => code switch
    {
        ProblemCode.HostUnready => [PrepareHost, OpenStandbyPort, RepairStandbyService],
        ProblemCode.LastCopy => [RestoreStandby, AllowLoneCommits("/groups/GROUP/resources/CLONE/commitAlone")],
        ProblemCode.LastVote => [RestoreHeartbeats],
        ProblemCode.NotSynchronous => [MatchSynchronousSettings(Node), AllowAlterSystem("/groups/GROUP/resources/CLONE/commitAlone")],
        ProblemCode.PortalUpkeep => [ReplaceToken, RenewPortalCertificate, UpgradeDatabase],
        ProblemCode.CertificateExpired => [RenewCertificate, RenewCertificateOn(Node)],
        ProblemCode.CannotTakeOver => [RepairPredecessor(Node), ReloadKeepalived(Node)],
        ProblemCode.FilesDiffer => [AlignFiles],
        ProblemCode.ManualFailover => [RiskRemedies.NoFencing(Node), AcceptManualFailover(Group)],
        ProblemCode.NodeUnchecked => [CheckEveryCandidate(Node)],
        _ => [WarningDescriptors.Find(code)?.Remedy],
    };

    /// <summary>For a cluster without a dashboard.</summary>
    private static Sentence? Command(string code) => code switch
    {
        ProblemCode.GroupDown or ProblemCode.CloneIncomplete =>
            $"On a node, \"clusterportal-agent status\" says what the group is waiting for.",
        ProblemCode.ServerDown => $"\"clusterportal-agent run-check\" with the name of the service repeats it.",
        _ => null,
    };

    /// <summary>What the list of problems has no room for.</summary>
    private static Sentence? Hint(string code) => code switch
    {
        ProblemCode.NoQuorum => $"If the nodes are gone for good, run \"clusterportal recover\" on one remaining node.",
        ProblemCode.QuorumTwice or ProblemCode.AddressTwice or ProblemCode.GroupTwice =>
            $"To prevent it, add a third voter and choose the quorum policy \"majority\".",
        ProblemCode.NodeLost or ProblemCode.NodePartitioned or ProblemCode.PathDown =>
            $"Details on the Nodes page shows which heartbeats are missing. Their default port is UDP 694.",
        ProblemCode.RevisionUnknown => $"This follows a restore from an older backup.",
        ProblemCode.TableDrift => $"Details on the Nodes page lists the differences. The program is often keepalived or ldirectord.",
        ProblemCode.GroupDown or ProblemCode.NoStandby =>
            $"The Services page lists why each node cannot run the group, with a remedy for each.",
        ProblemCode.GroupBlocked =>
            $"To confirm, run \"clusterportal-agent confirm-fenced NODE\" on another node. A fence device or watchdog makes this "
            + $"automatic.",
        ProblemCode.GroupFailed or ProblemCode.ConditionFailed => $"The Services page shows the last error.",
        ProblemCode.ServerDown => $"The service's page shows the result of the last health check.",
        _ => null,
    };
}
