namespace ClusterPortal.Agent.Core.Tests.Faults;

/// <summary>The rules of docs/protocol.md and docs/placement.md, each broken once. docs/faults.md says what notices.</summary>
internal static class PlantedFaults
{
    public static readonly IReadOnlyList<PlantedFault> All =
    [
        .. Hearing(), .. Views(), .. Leases(), .. Votes(), .. Orders(), .. Restarts(), .. Services(), .. Places(), .. Hosts(),
        .. Replicas(),
    ];

    private static IEnumerable<PlantedFault> Hearing() =>
    [
        new("A node is up when it is heard, whether it hears me or not", "Membership/Peer.cs",
            "=> EchoedSentAt + deadtime;", "=> (FAULT ? HeardAt : EchoedSentAt) + deadtime;"),
        new("A new life of a node is believed before it has proved that it is live", "Membership/Peer.cs",
            "if (!Proves(packet,", "if (!FAULT && !Proves(packet,"),
        new("Whoever was late itself accuses the others", "ClusterNode.Hearing.cs",
            "if (late < _node.HalfKeepalive)", "if (FAULT || late < _node.HalfKeepalive)"),
        new("Whoever is late again and again accuses nobody any more", "ClusterNode.Hearing.cs",
            "var patience = late < _node.Deadtime - _excused ?", "var patience = FAULT || late < _node.Deadtime - _excused ?"),
        new("A peer is taken for dead while its packets wait to be read", "ClusterNode.cs",
            "Settle(mayAccuse: input is Tick);", "Settle(mayAccuse: FAULT || input is Tick);"),
        new("Nobody polls a peer whose echo is getting old", "Membership/Polls.cs",
            "is var end && end > node.Now", "is var end && !FAULT && end > node.Now"),
        new("Nobody answers with the older key that a peer speaks with", "Wire/KeyChoice.cs",
            "if (i != sendWith &&", "if (!FAULT && i != sendWith &&"),
    ];

    private static IEnumerable<PlantedFault> Views() =>
    [
        new("Half of the votes are a quorum", "Membership/QuorumRule.cs",
            "? 1 : Total / 2 + 1;", "? 1 : (FAULT ? (Total + 1) / 2 : Total / 2 + 1);"),
        new("More votes than a quorum are wanted (> for >=)", "Membership/QuorumRule.cs",
            "=> Votes(nodes) >= Needed;", "=> FAULT ? Votes(nodes) > Needed : Votes(nodes) >= Needed;"),
        new("A view needs no quorum",
            new Edit("Membership/ViewAgreement.cs", "&& _node.Quorum.Quorate(view.Members);", "&& (FAULT || _node.Quorum.Quorate(view.Members));"),
            new Edit("Membership/ViewAgreement.cs", "!_node.Quorum.Quorate(partition))\n        {", "(!FAULT && !_node.Quorum.Quorate(partition)))\n        {")),
        new("Any view is accepted, not only the partition that a node sees itself", "Membership/ViewAgreement.cs",
            "&& proposed.Members == partition &&", "&& (FAULT || proposed.Members == partition) &&"),
        new("Every node proposes views, and whoever proposes is accepted",
            new Edit("Membership/ViewAgreement.cs", "&& _node.First(partition) == other &&", "&& (FAULT || _node.First(partition) == other) &&"),
            new Edit("Membership/ViewAgreement.cs", "if (_node.First(partition) != _node.Self ||", "if ((!FAULT && _node.First(partition) != _node.Self) ||")),
        new("The term is forgotten: an older view is accepted after a newer one", "Membership/ViewAgreement.cs",
            "view.Id.Term > Floor", "(FAULT || view.Id.Term > Floor)"),
        new("The term is forgotten by a restart", "Membership/ViewAgreement.cs",
            "Floor = persistedCeiling;", "Floor = FAULT ? 0 : persistedCeiling;"),
        new("A view is proposed before everybody sees the same", "Membership/ViewAgreement.cs",
            "if (!EveryoneSees(partition) || Stands(partition))", "if ((!FAULT && !EveryoneSees(partition)) || Stands(partition))"),
        new("A view that a member refuses is never proposed anew", "Membership/ViewAgreement.cs",
            "&& !Refused(partition);", "&& (FAULT || !Refused(partition));"),
        new("A partition that comes again waits as if its proposal had been refused", "Membership/ViewAgreement.cs",
            "if (Accepted.Members != _refusedMembers && Installed)", "if (!FAULT && Accepted.Members != _refusedMembers && Installed)"),
        new("A view counts before all its members have accepted it", "Membership/ViewAgreement.cs",
            "if (!AcceptedBy(member))", "if (!FAULT && !AcceptedBy(member))"),
    ];

    private static IEnumerable<PlantedFault> Leases() =>
    [
        new("One supporter is enough for the right to run", "Membership/QuorumRule.cs",
            "            if (votes >= Needed)", "            if (FAULT || votes >= Needed)"),
        new("The right to run is renewed from the receipt of an echo, not from the packet that it answers", "Membership/Peer.cs",
            "var until = sent.LeaseEnd(echo.Sequence);", "var until = FAULT ? now + (sent.LeaseEnd(echo.Sequence) - sentAt) : sent.LeaseEnd(echo.Sequence);"),
        new("Echoes without a promise renew the right to run", "Membership/Peer.cs",
            "if (!echo.Supported)", "if (!FAULT && !echo.Supported)"),
        new("A promise is as long as the lease: clocks that differ in rate are forgotten", "Quorum/LeaseMath.cs",
            "=> OnAnotherClock(lease) + Margin;", "=> FAULT ? lease : OnAnotherClock(lease) + Margin;"),
        new("A promise binds nobody", "Quorum/Support.cs",
            "_promised[other] = Instant.Max(_promised[other], heardAt + promise);", "_promised[other] = Instant.Max(_promised[other], FAULT ? heardAt : heardAt + promise);"),
        new("A takeover waits for the coordinator's own promise alone", "Failover/Outsiders.cs",
            "if (promise.Node == outside)", "if (!FAULT && promise.Node == outside)"),
        new("A takeover waits for the promises of others alone", "Failover/Outsiders.cs",
            "var free = support.PromisedUntil(outside);", "var free = FAULT ? Instant.Past : support.PromisedUntil(outside);"),
        new("A new member is supported while a promise to somebody else is open", "Quorum/Support.cs",
            "if (NobodyElseIsPromised(other,", "if (FAULT || NobodyElseIsPromised(other,"),
        new("What runs goes on when the right to run is over", "ClusterNode.Lease.cs",
            "if (_hadLease && LeaseDue <= _node.Now)", "if (!FAULT && _hadLease && LeaseDue <= _node.Now)"),
        new("A gate that had closed is opened again without a new order", "ClusterNode.cs",
            "case GateLost: LoseLease(\"gate-lost\"); break;", "case GateLost: if (!FAULT) LoseLease(\"gate-lost\"); break;"),
        new("A later view of the majority without this node stops nothing", "ClusterNode.Lease.cs",
            "return !elsewhere.IsEmpty && _node.Quorum.Quorate(elsewhere);", "return !FAULT && !elsewhere.IsEmpty && _node.Quorum.Quorate(elsewhere);"),
        new("That an address without a gate outlasts the right to run is forgotten", "ClusterNode.Sending.cs",
            "left : wanted) + PromiseMargin;", "left : wanted) + (FAULT ? TimeSpan.Zero : PromiseMargin);"),
        new("After a shorter deadtime the older, longer lease is forgotten", "ClusterNode.Sending.cs",
            "var lease = (left > wanted ?", "var lease = (!FAULT && left > wanted ?"),
    ];

    private static IEnumerable<PlantedFault> Votes() =>
    [
        new("While votes change the new ones alone count", "Quorum/Electorate.cs",
            "Counted = [state.Agreed];", "Counted = [FAULT && state.Pending is { } newer ? newer : state.Agreed];"),
        new("While votes change the old ones alone count", "Quorum/Electorate.cs",
            "        if (state.Pending is { } pending)\n            Counted.Add", "        if (!FAULT && state.Pending is { } pending)\n            Counted.Add"),
        new("New votes count at once, without anybody's agreement", "Quorum/Electorate.cs",
            "public void Follow(QuorumRule declared) => _declared = declared;",
            "public void Follow(QuorumRule declared)\n    {\n        _declared = declared;\n        if (FAULT)\n            Count(_wanted = new VoteState(State.Since, declared));\n    }"),
        new("New votes stand alone while promises by the old ones are open", "Quorum/Electorate.cs",
            "_closedAt = _node.Now + longestPromise;", "_closedAt = FAULT ? _node.Now : _node.Now + longestPromise;"),
        new("A node without memory needs no majority by heads", "Quorum/Electorate.cs",
            "if (state.Since == 0 && state.Agreed.Exclusive)", "if (!FAULT && state.Since == 0 && state.Agreed.Exclusive)"),
        new("A node without memory goes back to older votes on one node's word", "Quorum/Electorate.cs",
            "&& MayTakeOver(told))", "&& (FAULT || MayTakeOver(told)))"),
        new("With quorum by ping nobody has to reach the gateway", "Quorum/Electorate.cs",
            "if (!Has(rule, QuorumTraits.PingDecides) ||", "if (FAULT || !Has(rule, QuorumTraits.PingDecides) ||"),
    ];

    private static IEnumerable<PlantedFault> Orders() =>
    [
        new("An old order is obeyed", "Failover/LocalGroups.cs",
            "=>\n        term > obeyed.Term ||", "=>\n        FAULT || term > obeyed.Term ||"),
        new("A group starts without the right to run", "Failover/LocalGroups.cs",
            "            case GroupState.Stopped or",
            "            case GroupState.Stopped when FAULT && Declared(group.Name) is { } any: return Begin(group, any, leaseEnd);\n            case GroupState.Stopped or"),
        new("An order starts what the node means by the name, not what the coordinator means", "Failover/LocalGroups.cs",
            "return Holding.Of(declared.Resources) == holds &&", "return (FAULT || Holding.Of(declared.Resources) == holds) &&"),
        new("What a member said before it knew of the view or the order counts", "Failover/Coordinator.Knowledge.cs",
            "if (member != node.Self && node.Peer(member).EchoedSequence", "if (!FAULT && member != node.Self && node.Peer(member).EchoedSequence"),
        new("A group starts elsewhere before it has stopped", "Failover/Coordinator.cs",
            "if (standing.Runners.IsEmpty)\n", "if (standing.Runners.IsEmpty || (FAULT && standing.Keeper != standing.Target))\n"),
        new("An order goes to another node before the first one is taken back", "Failover/Coordinator.cs",
            "if (desk.Given && desk.Target >= 0 && desk.Target != target)", "if (!FAULT && desk.Given && desk.Target >= 0 && desk.Target != target)"),
        new("An address that runs under another name starts once more", "Failover/Coordinator.Knowledge.cs",
            "if (HeldAt(member, last).Conflict(group))", "if (!FAULT && HeldAt(member, last).Conflict(group))"),
        new("An appended resource starts while another node holds it", "Failover/Coordinator.Appending.cs",
            "if ((HeldElsewhere(group, keeper)", "if (!FAULT && (HeldElsewhere(group, keeper)"),
        new("An order to keep a group starts it where it has stopped meanwhile", "Failover/Coordinator.cs",
            "Holds = desk.Starts ?", "Holds = FAULT || desk.Starts ?"),
        new("A renamed group starts while an order under its old name is on its way", "Failover/Coordinator.Knowledge.cs",
            "AskedAtSequence = _askedAtSequence", "AskedAtSequence = FAULT ? views.AcceptedAtSequence : _askedAtSequence"),
        new("The address of a service that was left running waits for nothing", "Failover/Coordinator.cs",
            "if (wait is null)", "if (FAULT || wait is null)"),
        new("The wish of an operator dies with the coordinator", "Failover/Moves.cs",
            "                if (IsNews(told[i]))", "                if (!FAULT && IsNews(told[i]))"),
    ];

    private static IEnumerable<PlantedFault> Restarts() =>
    [
        new("A restart forgets what the node promised", "Quorum/Support.cs",
            "_quarantine = node.Started + quarantine;", "_quarantine = FAULT ? node.Started : node.Started + quarantine;"),
        new("Who lost its disk waits as long as it would promise today", "ClusterNode.cs",
            "return initdead > longest &&", "return !FAULT && initdead > longest &&"),
        new("Who lost its disk does not ask how long promises once were", "Quorum/Support.cs",
            "        if (Forgetful)\n            _quarantine", "        if (Forgetful && !FAULT)\n            _quarantine"),
        new("Who lost its disk and starts twice takes the empty disk of the first start for its memory", "ClusterNode.cs",
            "Forgetful = _support.Forgetful,", "Forgetful = !FAULT && _support.Forgetful,"),
        new("A node forgets that it made promises to one that is removed", "ClusterNode.cs",
            "Promised = _support.Names,", "Promised = FAULT ? [] : _support.Names,"),
        new("Who lost its disk takes no notice of nodes that its revision does not name", "ClusterNode.Hearing.cs",
            "i < packet.Strangers.Length", "!FAULT && i < packet.Strangers.Length"),
        new("A planned restart forgets the promises that the old process gave", "ClusterNode.Handover.cs",
            "                _support.Keep(other, until);", "                _support.Keep(other, FAULT ? Instant.Past : until);"),
        new("A planned restart accepts views that the old process had left behind", "ClusterNode.Handover.cs",
            "_views.GoOnAbove(handover.HighestTerm);", "_views.GoOnAbove(FAULT ? 0 : handover.HighestTerm);"),
        new("A planned restart asks for no longer lease", "ClusterNode.Handover.cs",
            "_node.Now < _longLeaseUntil &&", "!FAULT && _node.Now < _longLeaseUntil &&"),
        new("Who lost its disk accepts a view that was meant for its earlier life", "Membership/ViewAgreement.cs",
            "if (packet.HighestTerm > Floor)", "if (!FAULT && packet.HighestTerm > Floor)"),
        new("Who lost its disk and heard nobody for initdead takes all promises for over", "Quorum/Support.cs",
            "|| accepted.Id.IsNone ||", "|| (!FAULT && accepted.Id.IsNone) ||"),
        new("A clone is taken for a restart of the original", "ClusterNode.Hearing.cs",
            "if (peer.MayRunOnAnotherKernel(", "if (!FAULT && peer.MayRunOnAnotherKernel("),
    ];

    private static IEnumerable<PlantedFault> Services() =>
    [
        new("A service is started elsewhere when the lease is over, without fencing", "Failover/Outsiders.cs",
            "        if (!OutlivesLease(node, group))\n            return null;",
                "        if (FAULT || !OutlivesLease(node, group))\n            return null;"),
        new("A fenced node stays fenced when it is back", "Failover/Fencing.cs",
            "&& one.Lives!.Holds(view) &&", "&& (FAULT || one.Lives!.Holds(view)) &&"),
        new("Who was fenced is off for ever, though one vote is enough for it to begin again", "Failover/Fencing.cs",
            "&& IsStillOff(one))", "&& (FAULT || IsStillOff(one)))"),
        new("A fenced node starts groups while others still count it as off", "Failover/Fencing.cs",
            "if (node.Peer(other).SupportedUntil ==", "if (!FAULT && node.Peer(other).SupportedUntil =="),
        new("A node is fenced again by the next coordinator", "Failover/Fencing.cs",
            "if (AnotherSees(other))", "if (!FAULT && AnotherSees(other))"),
        new("A watchdog counts as having struck when the lease is over", "Failover/Outsiders.cs",
            "? since.At + LeaseMath.OnAnotherClock(watchdog) + WatchdogMargin", "? since.At + (FAULT ? TimeSpan.Zero : LeaseMath.OnAnotherClock(watchdog) + WatchdogMargin)"),
        new("What could not be stopped counts as stopped", "Failover/LocalGroups.Failures.cs",
            "        group.State = GroupState.Blocked;\n        group.Error = result.Error;", "        group.State = FAULT ? GroupState.Stopped : GroupState.Blocked;\n        group.Error = result.Error;"),
        new("A group is taken over after a timeout, whatever its policy", "Failover/Outsiders.cs",
            "        if (ByTimeout(group))", "        if (FAULT || ByTimeout(group))"),
        new("A group that was found in an unknown state counts as stopped", "ClusterNode.cs",
            "_groups.Find(start.Unstopped);", "if (!FAULT) _groups.Find(start.Unstopped);"),
        new("With freeze and ignore a silent node's address is taken over without fencing", "Failover/Outsiders.cs",
            "(node.Quorum.FencingGates || !resource.EndsWithLease)", "((!FAULT && node.Quorum.FencingGates) || !resource.EndsWithLease)"),
    ];

    private static IEnumerable<PlantedFault> Places() =>
    [
        new("A witness runs groups", "Failover/Obstacles.cs", "Add(facts.Witness ||", "Add((!FAULT && facts.Witness) ||"),
        new("Standby moves nothing", "Failover/Obstacles.cs", "Add(facts.Standby, \"standby\");", "Add(!FAULT && facts.Standby, \"standby\");"),
        new("A group returns to a node on which it failed too often", "Failover/Obstacles.cs",
            "Add(group.FailCount(node) >=", "Add(!FAULT && group.FailCount(node) >="),
        new("Groups that must run apart share a node", "Failover/Obstacles.cs",
            "ConstraintKind.Apart => target == node,", "ConstraintKind.Apart => !FAULT && target == node,"),
        new("Groups that must run together do not", "Failover/Obstacles.cs",
            "ConstraintKind.With => target != node,", "ConstraintKind.With => !FAULT && target != node,"),
        new("A group is stopped before its better place may start it", "Failover/Coordinator.cs",
            "if (!keeps && WaitsWhileItRuns(group, standing)", "if (!FAULT && !keeps && WaitsWhileItRuns(group, standing)"),
        new("A group starts before the one that it needs", "Failover/Coordinator.cs",
            "if (needed.Find(other => !other.Started) is { } first)", "if (!FAULT && needed.Find(other => !other.Started) is { } first)"),
        new("A group returns although failback is off", "Failover/Planner.cs",
            "            _ => Instant.Never,", "            _ => FAULT ? picture.Now : Instant.Never,"),
        new("A preference promotes a copy with worse data", "Failover/Planner.cs",
            "if (group.Declared.Resources.Any(resource => resource is PrimaryResource))",
            "if (!FAULT && group.Declared.Resources.Any(resource => resource is PrimaryResource))"),
        new("A lost ping counts at once, so that a group moves when the gateway itself is gone", "Failover/PingScores.cs",
            "SteadyAt = node.Now + Damping;", "SteadyAt = FAULT ? node.Now : node.Now + Damping;"),
        new("A group on a node in maintenance is moved", "Failover/Planner.cs",
            "if (runner >= 0 && picture.Nodes[runner].Maintenance)", "if (!FAULT && runner >= 0 && picture.Nodes[runner].Maintenance)"),
    ];

    private static IEnumerable<PlantedFault> Replicas() =>
    [
        new("The replica record excludes no copy", "Replication/ReplicaRecord.cs",
            "=> Current.Count > 0 &&", "=> !FAULT && Current.Count > 0 &&"),
        new("A restarted agent forgets its replica records", "Replication/Replicas.cs",
            "foreach (var record in onDisk)", "foreach (var record in onDisk.Where(_ => !FAULT))"),
        new("A primary writes alone before a majority has stored the record", "Replication/LocalReplica.cs",
            "return register.IsCommitted ?", "return FAULT || register.IsCommitted ?"),
        new("A node that has lost its disk vouches for a replica record", "Replication/LocalReplica.cs",
            "_ => register.IsKnownToMajority,", "_ => FAULT || register.IsKnownToMajority,"),
        new("A failed current copy is not retried while a stale one runs", "Failover/Clones.cs",
            ".All(role => node.Group(role)", ".All(role => FAULT || node.Group(role)"),
    ];

    private static IEnumerable<PlantedFault> Hosts() =>
    [
        new("The VIP filter is not restored after a firewall reload", "Execution/AddressGate.cs",
            "if (filter.Repair() is not { } reason)", "if (FAULT || filter.Repair() is not { } reason)"),
        new("After a firewall reload the VIP filter refuses renewals and starts for a second, as in the first release",
            new Edit("Execution/AddressGate.cs", "private int _repairs;", "private int _repairs; private Instant _gone = Instant.Past;"),
            new Edit("Execution/AddressGate.cs", "if (lease.Now >= _minuteEnds)",
                "if (FAULT) _gone = lease.Now + TimeSpan.FromSeconds(1); if (lease.Now >= _minuteEnds)"),
            new Edit("Execution/AddressGate.cs", "|| filter.Renew(end, out var refusal))",
                "|| (filter.Renew(end, out var refusal) && lease.Now >= _gone))"),
            new Edit("Execution/AddressGate.cs", "var refusal = Cover(addresses);",
                "var refusal = lease.Now < _gone ? \"No such file or directory\" : Cover(addresses);")),
        new("A failed start leaves the services running that an earlier agent had started", "Execution/GroupRunner.cs",
            "case RunPhase.Stopping when run.LeftRunning:", "case RunPhase.Stopping when !FAULT && run.LeftRunning:"),
        new("With freeze a node renews its own lease only when it has ended", "ClusterNode.Lease.cs",
            "LeaseDue => RenewsItself ?", "LeaseDue => !FAULT && RenewsItself ?"),
        new("A failure for want of a carrier is not cleared when the carrier returns", "Execution/GroupRunner.cs",
            "ports.Answer(new CleanupRequested(group));", "if (!FAULT) ports.Answer(new CleanupRequested(group));"),
        new("A group stays on a node whose link has no carrier", "Execution/GroupRunner.cs",
            "if (run.Addresses.FirstOrDefault(", "if (!FAULT && run.Addresses.FirstOrDefault("),
    ];
}
