using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Remedies;

/// <summary>The remedies from which the rules in Status/Diagnosis choose.</summary>
public static class ProblemRemedies
{
    public static Sentence AllowNode(string node) => $"Allow {node} in the group's preferences.";

    public static Sentence AlignFiles => $"Make the setting the same on all nodes, and reload keepalived.";

    public static Sentence AskAgent(string node) => $"Run \"clusterportal-agent status\" on {node}; its portal line says why.";

    public static Sentence InstallPreviousRelease(string node) =>
        $"Install the agent's package of {PreviousRelease.Number} on {node}. That stops and moves nothing.";

    public static Sentence AskThere(string node) => $"Run status on {node}. Members can ask each other only over a UDP heartbeat path.";

    public static Sentence ApplyOneTopology => $"Apply the topology that you want.";

    public static Sentence AwaitAppended => $"See what the group waits for, or roll the change back.";

    public static Sentence AwaitCheck => $"Wait for its next check, or drain it.";

    internal static Sentence AwaitTable(string node) =>
        $"Wait for {node} to check the real servers and update its table. If this lasts, check its warnings and events.";

    public static Sentence BringBack(string node) => $"Bring {node} back.";

    public static Sentence BringMissingBack(string nodes) => $"Bring the missing nodes back: {nodes}.";

    public static Sentence BringOnline(string node) => $"Bring {node} online.";

    public static Sentence ReturnToService(string node) => $"When the work on {node} is done, return it to service.";

    public static Sentence ChangePlacement => $"Change its preferences or constraints, or add a node.";

    public static Sentence CheckEvents(string node) => $"Check the warnings and events of {node}.";

    public static Sentence CheckFenceDevice => $"Check the device, its address and its credentials.";

    public static Sentence CheckPredecessors => $"Check on each node that the previous software runs, and read its log.";

    public static Sentence CheckInterface(string node) => $"Check the interface and the warnings of {node}.";

    public static Sentence CheckNode(string node) =>
        $"Check that {node} and its agent are running, and that no firewall or changed address stops its heartbeats.";

    public static Sentence CheckObserver(string nodes) => $"Check the firewalls, routes and switch ports between {nodes} and the VIP.";

    public static Sentence AcceptManualFailover(string group) =>
        $"If you fail it over by hand on purpose, run \"clusterportal edit --set /groups/{group}/acceptManualFailover=true\".";

    public static Sentence AdmitObservers(string nodes, string group) =>
        $"Exempt {nodes} from firewall rules, rate limits and bans, or correct \"clientCheck\". If the tests are blocked on purpose, run "
        + $"\"cleanup {group}\".";

    public static Sentence CheckReturnPath(string node) =>
        $"Check the routes, gateway, MTU and packet loss between {node} or its real servers and the clients. A SYN flood looks the same.";

    public static Sentence CheckHungService(string node) =>
        $"Check on {node} whether the service hangs, or waits for a disk or another server. Restart it, or move the group.";

    public static Sentence CheckForwarding(string node) =>
        $"Run \"self-test\" on {node}. Check that the real servers have a route to the clients, and that no firewall or router drops their "
        + $"packets. With gate or ipip, remove \"conntrack\". A SYN flood looks the same.";

    public static Sentence CheckNat(string node) =>
        $"Run \"self-test\" on {node}. Check that the real servers have the director as their gateway. If the director has a stateful "
        + $"firewall, set \"conntrack: true\". A SYN flood looks the same.";

    public static Sentence CheckStalledServer(string servers) =>
        $"Drain {servers}, and run \"self-test\". Check its route to the clients, its gateway and its firewall.";

    public static Sentence AnswerAtVip(string group) =>
        $"On every node, let the service listen on the VIP, reply from it and admit its clients, and open its port. If a firewall keeps "
        + $"out only the nodes, run \"cleanup {group}\". If clients use another port, or the service refuses only the nodes, set "
        + $"\"clientCheck\".";

    public static Sentence OpenPort(string group) =>
        $"Open the port in the firewall of each node that may hold the VIP, and let the service listen on the VIP. If clients use another "
        + $"port, set \"clientCheck\". If only the nodes are rejected, run \"cleanup {group}\".";

    public static Sentence PrepareServer =>
        $"Set the server up for the VIP in a way that survives a reboot, or start its agent. It then gets clients within seconds. "
        + $"If it does serve clients, overrule the test: set \"selfTest\" to false for that real server.";

    public static Sentence EqualRoutes =>
        $"Compare the output of \"ip route\" on the nodes, and correct the route that is wrong or missing.";

    public static Sentence CheckOwner(string node) =>
        $"Check the service, firewall, routes and switch port of {node}, or move the group. If ping is blocked on purpose, set "
        + $"\"clientCheck\".";

    public static Sentence CheckPath => $"Check that path's cable, switch and interface, and allow its port in the firewall.";

    public static Sentence CheckPeering => $"Check the link to the router, the BGP settings at both ends, and TCP 179 in the firewall.";

    public static Sentence CheckPortalLink => $"Check that the nodes are up and can reach the portal.";

    public static Sentence CheckQuorum => $"Check the warnings of the nodes, and their ping groups if quorum depends on them.";

    public static Sentence CheckView => $"Check the disk and the log of that node. If you cannot repair its agent at once, stop it.";

    public static Sentence CleanUp(string group, string nodes) => $"Fix the cause on {nodes}, then clear the fail count of {group}.";

    public static Sentence ConfirmFenced(string node) => $"Bring {node} back, or check that it is powered off and confirm that.";

    public static Sentence CorrectPeerings => $"Make \"routing.peerings\" match the sessions in the routing daemon's configuration.";

    public static Sentence EnableGroup => $"Enable the group in the topology.";

    public static Sentence EndDeclaredStandby(string node) => $"Turn the standby of {node} off in the topology.";

    public static Sentence EndDrift => $"Stop that program, and make your changes in the topology. The agent repairs the table.";

    public static Sentence EndMaintenance(string node) => $"End the maintenance of {node}.";

    public static Sentence EndObserving(string node) => $"Stop the previous software on {node}, then bring the node online.";

    public static Sentence EndSplitBrain => $"Restore the link between the nodes, or put one of them in standby.";

    public static Sentence ExportVips => $"Compare the daemon's export policy with the output of \"clusterportal-agent routing-config\".";

    public static Sentence WithdrawRoute(string node) =>
        $"Remove the VIP's static route or address on {node}. If there is none, restart its routing daemon.";

    public static Sentence FixDelivery(string nodes) =>
        $"Repair the routing daemon, the cloud credentials or the probe port on {nodes}. The agent keeps testing.";

    public static Sentence AlignTables => $"Check that every director can reach that real server.";

    public static Sentence ConnectSync =>
        $"Set \"syncDaemon.interface\" to a network that carries multicast between all directors, and allow the sync's UDP port "
        + $"(8848 unless set). Without such a network, remove \"syncDaemon\"; active-active directors then need \"mh\".";

    public static Sentence FixAttach(string node) =>
        $"Check the cloud's API, and the credentials and permissions on {node}. The agent keeps trying.";

    public static Sentence FreeProbePort => $"Stop the program that uses the port, or change \"probePort\" and the load balancer's probe.";

    public static Sentence FindRejection => $"Look for a rejected revision in the events, and upgrade the agent if it is too old.";

    public static Sentence FixAppended => $"Fix the cause, correct the resource or roll the change back.";

    public static Sentence FixCauses => $"Fix the problems that keep the group from running.";

    public static Sentence FixCondition(string nodes) => $"Fix the failing condition on {nodes}. The cluster then uses the node again.";

    public static Sentence InstallAgent(string node) =>
        $"Create the install command in the dashboard or with \"{NodeCommand(node)}\", and run it on {node} as root.";

    public static Sentence InstallAgents(string first) => $"{InstallAgent(first)} Do the same for the other nodes.";

    public static Sentence EnrolAgain(string node) => $"If {node} has left for good, remove it from the topology. "
        + $"Otherwise enrol it again. {InstallAgent(node)}";

    public static Sentence EndRollout(long previous) =>
        $"To undo the rollout, run \"clusterportal rollback {previous}\". To finish it, save any change.";

    public static Sentence GiveUpVoters =>
        $"If they are gone for good, switch them off and run \"clusterportal recover\" on one remaining node.";

    /// <summary>The agent starts at boot. Once it has rejoined, stopping it can cost the cluster its quorum.</summary>
    public static Sentence ForgetBeforeReturn =>
        $"After \"recover\", boot each lost node without its network, stop its agent, and run \"clusterportal forget-state\" there first.";

    public static Sentence RestoreStandby =>
        $"Bring a standby back, and let it catch up. The primary then waits for it again by itself.";

    public static Sentence AllowLoneCommits(string field) =>
        $"Let the primary commit alone with \"clusterportal edit --set {field}=true\", or set it to false to keep waiting.";

    internal static Sentence EndRefusal(string words) =>
        $"The primary refuses the agent's ALTER SYSTEM with \"{words}\". Correct that, and it waits for a standby by itself.";

    internal static Sentence AllowAlterSystem(string field) =>
        $"PostgreSQL's log says why. Correct that, or keep asynchronous replication with \"clusterportal edit --set {field}=false\".";

    internal static Sentence SaveLostRows(string clone) =>
        $"Run \"clusterportal-agent rebuild {clone}\" on that node. It keeps the old data in a folder, from which you can start a "
        + $"separate server and copy the missing rows to the primary.";

    public static Sentence LoadIpvs => $"Run \"modprobe ip_vs\" on the node. In a container, load the module on the host.";

    public static Sentence MakeAvailable(string nodes) => $"Make {nodes} available again.";

    public static Sentence MatchSynchronousSettings(string node) =>
        $"Set \"synchronous_standby_names\" and \"synchronous_commit\" on {node} as on the other nodes, and reload PostgreSQL. "
        + $"Also look for a value from ALTER SYSTEM.";

    public static Sentence ReplaceToken => $"Create a new token, give it to the program that uses this one, and revoke this one.";

    public static Sentence RenewPortalCertificate =>
        $"Overwrite the portal's certificate with a new one. If the portal generates it, its log says why it cannot.";

    public static Sentence UpgradeDatabase => $"Stop the portal, run \"clusterportal-server upgrade-database\", and start it again.";

    internal static Sentence HoldService => $"Set the service's \"group\" to a group with a director resource, or remove the service.";

    public static Sentence RaiseWeight => $"End a drain, raise a weight, or add a real server.";

    public static Sentence ReachServers(string node) =>
        $"Check the route from {node} to the real servers, its own firewall and theirs. Until then they get no connections through it.";

    public static Sentence RecoverRevision =>
        $"The portal recovers the revision when one of these agents connects. If this lasts, the portal's log says why.";

    public static Sentence Release => $"Release the group to let the cluster place it again.";

    public static Sentence RestoreHeartbeats =>
        $"Restore the heartbeats: check the cables, and allow the heartbeat port in both directions.";

    public static Sentence RestoreLink(string nodes) => $"Restore the link of {nodes}. The failure then clears by itself.";

    public static Sentence RestoreNetwork =>
        $"No node hears any other. Check what they share, such as a switch or a firewall rule for the heartbeat port. "
        + $"The groups return by themselves.";

    public static Sentence RestorePing(string node) => $"Restore the connection from {node} to its ping groups.";

    public static Sentence RestorePingGroup(string pingGroup) =>
        $"Restore the connection to the ping group {pingGroup}, or correct its addresses in the topology.";

    public static Sentence RestoreQuorum => $"Restore quorum. The group then starts by itself.";

    public static Sentence ResetVotes(string nodes) =>
        $"If the removed nodes are off for good, run \"clusterportal recover\" on one of {nodes}. "
        + $"If they may still run, that causes split-brain: roll the removal back, and remove one voter at a time.";

    public static Sentence SeeGuide(string code) => $"See {code} in the manual's list of problems.";

    public static Sentence ReviveAgent(string node) =>
        $"Run \"clusterportal-agent status\" on {node}, and restart the agent's service if it does not answer.";

    public static Sentence StartAgent(string nodes) => $"Install or start the agent on {nodes}.";

    public static Sentence ReconnectPredecessors =>
        $"Check that the previous software runs on these nodes, that its settings agree, and that no firewall drops its packets.";

    public static Sentence RepairPredecessor(string node) =>
        $"Start the previous software on {node}, or repair the interface or script that its log names.";

    internal static Sentence AnnounceAgain(string node) =>
        $"Announce the VIP on {node} with arping -U. To make keepalived repeat its announcements, set garp_master_refresh.";

    internal static Sentence ReloadKeepalived(string node) =>
        $"Reload keepalived on {node}, so that it logs its state to the journal. If its VRRP process is stopped or gone, restart it.";

    public static Sentence StartAnyServer => $"Start the service on a real server, or correct the check.";

    public static Sentence StartGroup(string group) => $"Get the group {group} running first.";

    public static Sentence StartRouting(string node) => $"Start or restart the routing daemon on {node}, or correct \"routing.socket\".";

    public static Sentence StartServer => $"Start the service on the real server, or correct the check.";

    public static Sentence StopCopy(string group, string node) => $"Stop the copy of {group} on {node} by hand.";

    public static Sentence RepairResource => $"Fix the cause, or move the group. The cluster does not restart a resource for this.";

    public static Sentence CheckPingGroup =>
        $"Check the ping group's hosts and the way to them, or correct its addresses in the topology.";

    internal static Sentence OpenStandbyPort => $"Open that port in the standby's firewall, and make the rule permanent.";

    internal static Sentence OpenStandbyPortOrCleanUp =>
        $"Open that port in the standby's firewall, and make the rule permanent. If the group's start opens it, run cleanup.";

    internal static Sentence RepairStandbyService =>
        $"Compare the standby's firewall and its service's addresses, ports, access rules and certificate with the owner's.";

    internal static Sentence GrantCapability(string nodes) =>
        $"Give the agent on {nodes} that capability. Then restart its container, or run \"systemctl restart clusterportal-agent\".";

    public static Sentence PrepareHost => $"Correct that on the node. The agent looks again within a minute.";

    public static Sentence FixRefusal =>
        $"Correct the service in the topology, or load the kernel module that it needs. The agent keeps trying.";

    public static Sentence RenewCertificate => $"Renew the certificate on the real server.";

    public static Sentence RenewCertificateOn(string host) => $"Renew the certificate on {host}, and reload the service there.";

    public static Sentence CheckEveryCandidate(string nodes) =>
        $"Remove the condition's list \"nodes\", so that it applies to every candidate, or give {nodes} a condition too. "
        + $"To keep the group off a node, give it a preference with the score -1.";

    public static Sentence TakeOver => $"Take over from the previous software.";

    public static Sentence CompleteTopology =>
        $"The topology is incomplete, because the nodes' files could not be imported in full, or a "
        + $"node is missing. To see why, choose \"Read the configuration\" or run \"clusterportal collect --dry-run\".";

    public static Sentence Wait => $"Wait: the cluster goes on by itself.";

    public static Sentence WaitForRollout => $"Wait for the staged rollout to reach it.";

    private static string NodeCommand(string node) => $"clusterportal create node-command {node} --secret-file {node}.sh";
}
