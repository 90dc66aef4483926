using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Simulation.Scenarios;

/// <summary>What may happen to a cluster.</summary>
internal static class Actions
{
    private static readonly Vocabulary<Stage> Sentences = Known();

    /// <summary>The sentence without what fills its gaps; null: nobody knows it.</summary>
    public static string? Do(Stage stage, string line) => Sentences.Say(stage, line);

    private static Vocabulary<Stage> Known()
    {
        var known = new Vocabulary<Stage>();
        MemberEdits.AddActions(known);
        FileStarts.AddActions(known);
        DatabaseSentences.AddActions(known);
        known.Add("after {time...}", (s, a) => s.Run(Words.Time(a[0])));
        known.Add("start", (s, _) => s.Start());
        known.Add("power on {nodes...}", (s, a) => s.PowerOn(Words.List(a[0])));
        known.Add("power off {nodes...}", (s, a) => Each(a[0], node => s.Cluster[node].PowerOff()));
        known.Add("kill the agent on {nodes...}", (s, a) => Each(a[0], node => s.Cluster[node].KillAgent()));
        known.Add("start the agent on {nodes...}", (s, a) => Each(a[0], node => s.Cluster[node].StartAgent()));
        known.Add("stop the agent on {nodes...}", (s, a) => Each(a[0], node => s.Cluster[node].AskToStop()));
        known.Add("{node} stands still for {time...} of every {time...}", (s, a) => s.Hamper(a[0], Words.Time(a[1]), Words.Time(a[2])));
        known.Add("{node} runs freely again", (s, a) => s.Hamper(a[0], TimeSpan.Zero, TimeSpan.Zero));
        known.Add("a restart of the agent on {node} is planned", (s, a) => s.Tell(a[0], new RestartPlanned()));
        known.Add("restart the agent on {node} within {time...}", (s, a) => s.Cluster[a[0]].ReplaceAgent(Words.Time(a[1])));
        known.Add("restart the agent on {node} with a watchdog of {time...}", (s, a) =>
            s.Cluster[a[0]].ReplaceAgent(TimeSpan.FromMilliseconds(20), Words.Time(a[1])));
        known.Add("{node} boots with a watchdog of {time...}", (s, a) => s.Cluster[a[0]].WatchdogSetting = Words.Time(a[1]));
        known.Add("{node} boots without a watchdog", (s, a) => s.Cluster[a[0]].WatchdogSetting = TimeSpan.Zero);
        known.Add("restart the agent on {nodes...}", (s, a) => Each(a[0], node => s.Cluster[node].ReplaceAgent(TimeSpan.FromMilliseconds(20))));
        known.Add("freeze the agent on {node} in its next kernel call", (s, a) => s.AgentOn(a[0])?.PauseInNextCall());
        known.Add("freeze the agent on {nodes...}", (s, a) => Each(a[0], node => s.AgentOn(node)?.Pause()));
        known.Add("thaw the agent on {nodes...}", (s, a) => Each(a[0], node => s.AgentOn(node)?.Resume()));

        known.Add("the portal adds a key", (s, _) => s.Cluster.Keys = s.Cluster.Keys.WithAnother());
        known.Add("the portal has the new key used", (s, _) => s.Cluster.Keys = s.Cluster.Keys.SendingWithNewest());
        known.Add("the portal retires the old keys", (s, _) => s.Cluster.Keys = s.Cluster.Keys.WithoutOlder());
        known.Add("the keys reach {nodes...}", (s, a) => Each(a[0], node => s.Cluster[node].TakeKeys()));

        known.Add("cut {node} from {nodes...}", (s, a) => Each(a[1], node => s.Cluster.Cut(a[0], node)));
        known.Add("cut {node} to {node} one way", (s, a) => s.Cluster.Network.Set(s.Cluster.IndexOf(a[0]), s.Cluster.IndexOf(a[1]), open: false));
        known.Add("join {node} to {node} one way", (s, a) => s.Cluster.Network.Set(s.Cluster.IndexOf(a[0]), s.Cluster.IndexOf(a[1]), open: true));
        known.Add("cut path {number} between {node} and {node}", (s, a) => Path(s, a, open: false));
        known.Add("join path {number} between {node} and {node}", (s, a) => Path(s, a, open: true));
        known.Add("join {node} with {nodes...}", (s, a) => Each(a[1], node => s.Cluster.Join(a[0], node)));
        known.Add("heal the network", (s, _) => s.Cluster.Network.HealAll());
        known.Add("the network loses {percent} %", (s, a) => s.Cluster.Network.Weather = Stage.Calm with { Loss = new Ratio(Words.Number(a[0]), 100) });
        known.Add("the network loses {percent} %, doubles {percent} %, repeats {percent} % and takes up to {time...}", (s, a) => s.Cluster.Network.Weather = new Weather
        {
            Loss = new Ratio(Words.Number(a[0]), 100),
            Duplicate = new Ratio(Words.Number(a[1]), 100),
            Replay = new Ratio(Words.Number(a[2]), 100),
            DelayMax = Words.Time(a[3]),
        });
        known.Add("the network delays by {time...}", (s, a) => s.Cluster.Network.Weather = new Weather { DelayMin = Words.Time(a[0]), DelayMax = Words.Time(a[0]) });
        known.Add("the network is well again", (s, _) => s.Cluster.Network.Weather = Stage.Calm);

        known.Add("standby {node}", (s, a) => Standby(s, a[0], standby: true));
        known.Add("online {node}", (s, a) => Standby(s, a[0], standby: false));
        known.Add("move {group} to {node}", (s, a) => s.TellCoordinator(new MoveRequested(a[0], a[1])));
        known.Add("forget the move of {group}", (s, a) => s.TellCoordinator(new MoveRequested(a[0], null)));
        known.Add("cleanup {group} on {node}", (s, a) => s.Tell(a[1], new CleanupRequested(a[0])));
        known.Add("cleanup {group}", (s, a) => s.TellAll(new CleanupRequested(a[0])));
        known.Add("restart {group}", (s, a) => s.TellAll(new RestartRequested(a[0])));
        known.Add("fence {node}", (s, a) => s.TellAll(new FenceRequested(a[0])));
        known.Add("confirm that {node} is off", (s, a) => s.TellCoordinator(new ConfirmedOff(a[0])));
        known.Add("a device reports that {node} is off", (s, a) => s.TellCoordinator(new NodeFenced(a[0])));

        known.Add("the condition of {group} fails on {nodes...}", (s, a) => Condition(s, a[0], a[1], new(EligibilityState.Faulted)));
        known.Add("the condition of {group} begins to fail on {nodes...}", (s, a) =>
            Condition(s, a[0], a[1], new(EligibilityState.Settling)));
        known.Add("the condition of {group} passes on {nodes...}", (s, a) => Condition(s, a[0], a[1], default));
        known.Add("the condition of {group} is pending on {nodes...}", (s, a) => Condition(s, a[0], a[1], new(EligibilityState.Pending)));
        known.Add("the interface of {group} is missing on {nodes...}", (s, a) => Condition(s, a[0], a[1], new(EligibilityState.Unready)));
        known.Add("the director of {group} is catching up on {nodes...}", (s, a) =>
            Condition(s, a[0], a[1], new(EligibilityState.Settling)));
        known.Add("the interface of {group} is back on {nodes...}", (s, a) => Condition(s, a[0], a[1], new(EligibilityState.Settling)));
        known.Add("the switch port of {group} is found dead on {nodes...}", (s, a) =>
            Condition(s, a[0], a[1], new(EligibilityState.Settling) { LacksLink = true }));
        known.Add("the peerings of {group} are down on {nodes...}", (s, a) =>
            Condition(s, a[0], a[1], new(EligibilityState.Eligible, -Eligibility.MostWeight)));
        known.Add("the peerings of {group} are settling on {nodes...}", (s, a) =>
            Condition(s, a[0], a[1], new(EligibilityState.Settling)));
        known.Add("the peerings of {group} are up on {nodes...}", (s, a) => Condition(s, a[0], a[1], default));
        known.Add("{group} is not delivered to {nodes...}", (s, a) =>
            Each(a[1], node => s.Cluster[node].SetDelivery(a[0], DeliveryFault.Hidden)));
        known.Add("{group} cannot be delivered to {nodes...}", (s, a) =>
            Each(a[1], node => s.Cluster[node].SetDelivery(a[0], DeliveryFault.Visible)));
        known.Add("{group} is delivered to {nodes...} again", (s, a) =>
            Each(a[1], node => s.Cluster[node].SetDelivery(a[0], DeliveryFault.None)));
        known.Add("clients keep connections open", (s, _) => s.Cluster.Delivery.HasOpenConnections = true);
        known.Add("no real server of {group} answers {nodes...}", (s, a) =>
            Condition(s, a[0], a[1], new(EligibilityState.Eligible, -1) { HasNoServer = true }));
        known.Add("only other directors of {group} reach a real server, unlike {nodes...}", (s, a) =>
            Condition(s, a[0], a[1], new(EligibilityState.Eligible, -Eligibility.MostWeight)));
        known.Add("the conditions of {group} add {number} on {nodes...}", (s, a) =>
            Condition(s, a[0], a[2], new(EligibilityState.Eligible, Words.Number(a[1]))));
        known.Add("{resource} fails on {node}", (s, a) =>
            s.Fail(a[1], new GroupFailure(GroupOf(s, a[0]), a[0], Sentence.Verbatim("it died"))));
        known.Add("the server of {resource} does not answer {node}", (s, a) =>
            s.Fail(a[1],
                new GroupFailure(GroupOf(s, a[0]), a[0], Sentence.Verbatim("its server does not answer")) { NeedsAnotherNode = true }));
        known.Add("{resource} fails where it runs", (s, a) => s.FailWhereItRuns(GroupOf(s, a[0]), a[0]));
        known.Add("{resource} cannot start on {node}", (s, a) => s.Cluster.Troubles.FailStart(a[1], a[0], fails: true));
        known.Add("{resource} can start on {node}", (s, a) => s.Cluster.Troubles.FailStart(a[1], a[0], fails: false));
        known.Add("{resource} cannot stop on {node}", (s, a) => s.Cluster.Troubles.FailStop(a[1], a[0], fails: true));
        known.Add("{resource} can stop on {node}", (s, a) => s.Cluster.Troubles.FailStop(a[1], a[0], fails: false));
        known.Add("starts and stops take {time...}", (s, a) => s.Cluster.Troubles.Takes = Words.Time(a[0]));
        known.Add("a start takes up to {number} ms, a stop up to {number} ms, a write up to {number} ms", (s, a) => s.Cluster.Speed = s.Cluster.Speed with
        {
            StartMax = TimeSpan.FromMilliseconds(Words.Number(a[0])),
            StopMax = TimeSpan.FromMilliseconds(Words.Number(a[1])),
            DiskMax = TimeSpan.FromMilliseconds(Words.Number(a[2])),
        });
        known.Add("{percent} % of all starts fail", (s, a) => s.Cluster.Speed = s.Cluster.Speed with { StartFails = new Ratio(Words.Number(a[0]), 100) });
        known.Add("{node} reaches {number} ping groups", (s, a) => s.Tell(a[0], new PingScoreChanged((short)Words.Number(a[1]))));
        known.Add("{node} loses the gateway", (s, a) => s.Tell(a[0], new PingScoreChanged(-1) { QuorumGroupAnswers = false }));

        known.Add("everything is repaired", (s, _) => s.Repair());
        known.Add("publish: {declaration...}", (s, a) => s.Revise(a[0], []));
        known.Add("revise: {declaration...}", (s, a) => s.Revise(a[0], [.. s.Cluster.Machines.Select(machine => machine.Name)]));
        known.Add("revise on {node} alone: {declaration...}", (s, a) => s.Revise(a[1], [a[0]]));
        known.Add("the revision reaches {nodes...}", (s, a) => Each(a[0], node => s.Cluster[node].TakeRevision(s.Cluster.Revisions.Count - 1)));
        DiskActions.AddTo(known);
        AddFenceFaults(known);
        AddHostFaults(known);
        AddPairFaults(known);
        AddPauses(known);
        return known;
    }

    private static void AddFenceFaults(Vocabulary<Stage> known)
    {
        known.Add("{node} cannot be fenced", (s, a) => s.Cluster.Troubles.Unfenceable.Add(a[0]));
        known.Add("{node} can be fenced", (s, a) => s.Cluster.Troubles.Unfenceable.Remove(a[0]));
        known.Add("no fence device answers {nodes...}", (s, a) => s.Cluster.Troubles.WithoutDevices.UnionWith(Words.List(a[0])));
        known.Add("the fence devices answer {nodes...}", (s, a) => s.Cluster.Troubles.WithoutDevices.ExceptWith(Words.List(a[0])));
        known.Add("{node} distrusts the fence devices", (s, a) => s.Cluster.Troubles.Distrusting.Add(a[0]));
        known.Add("fencing takes {time...}", (s, a) => s.Cluster.Troubles.Fencing = Words.Time(a[0]));
        known.Add("fenced machines stay off", (s, _) => s.Cluster.Troubles.RebootAfter = null);
        known.Add("fenced machines boot again after {time...}", (s, a) => s.Cluster.Troubles.RebootAfter = Words.Time(a[0]));
    }

    private static void AddHostFaults(Vocabulary<Stage> known)
    {
        known.Add("the kernel of {node} refuses the next renewal", (s, a) => s.AgentOn(a[0])?.RefuseNextRenewal());
        known.Add("{resource} ends on {node}", (s, a) => s.Cluster[a[1]].End(a[0]));
        known.Add("{resource} is started by hand on {nodes...}", (s, a) => Each(a[1], node => s.Cluster[node].StartByHand(a[0])));
        known.Add("{resource} starts without running on {node}", (s, a) => s.Cluster.Troubles.EmptyStarts.Add((a[1], a[0])));
        known.Add("{resource} runs when it starts on {node}", (s, a) => s.Cluster.Troubles.EmptyStarts.Remove((a[1], a[0])));
        known.Add("a stop of {resource} takes {time...}", (s, a) => s.Cluster.Troubles.SlowStops[a[0]] = Words.Time(a[1]));
        known.Add("a start of {resource} takes {time...}", (s, a) => s.Cluster.Troubles.SlowStarts[a[0]] = Words.Time(a[1]));
        known.Add("probes on {node} take {time...}", (s, a) => s.Cluster.Troubles.Probes[a[0]] = Words.Time(a[1]));
        known.Add("{clone} scores {number} on {node}", (s, a) => s.Cluster[a[2]].SetScore(a[0], Words.Number(a[1])));
        known.Add("{clone} has no score on {node}", (s, a) => s.Cluster[a[1]].SetScore(a[0], null));
        known.Add("cut the replication link of {node}", (s, a) => s.Cluster.Drbd!.Unplugged.Add(a[0]));
        known.Add("repair the replication link of {node}", (s, a) => s.Cluster.Drbd!.Unplugged.Remove(a[0]));
        known.Add("the agent on {node} skips the data of replica records", (s, a) => s.Cluster[a[0]].SkipsReplicaData = true);
        known.Add("replace the DRBD disk of {node}", (s, a) => s.Cluster.Drbd!.Replace(s.Cluster[a[0]]));
        known.Add("put the former DRBD disk of {node} back", (s, a) => s.Cluster.Drbd!.PutBack(s.Cluster[a[0]]));
        known.Add("invalidate the copy on {node}", (s, a) => s.Cluster.Drbd!.Invalidate(s.Cluster[a[0]]));
        known.Add("discard the copy on {node} after a split-brain", (s, a) => s.Cluster.Drbd!.Discard(s.Cluster[a[0]]));
        known.Add("take a snapshot of the copy on {node}", (s, a) => s.Cluster.Drbd!.Snapshot(s.Cluster[a[0]]));
        known.Add("restore the snapshot of the copy on {node}", (s, a) => s.Cluster.Drbd!.Restore(s.Cluster[a[0]]));
        known.Add("{node} loses power at its first write alone", (s, a) => s.Cluster.Drbd!.Doomed = s.Cluster[a[0]]);
        known.Add("attributes are read and written", (s, _) => s.Cluster.Attributes.KeepUsing());
        known.Add("{node} reads the attributes", (s, a) => s.Cluster.Attributes.Ask(s.Cluster[a[0]], written: null));
        known.Add("{node} writes a {scope} attribute", (s, a) =>
            s.Cluster.Attributes.Ask(s.Cluster[a[0]], Enum.Parse<AttributeScope>(a[1], ignoreCase: true)));
        known.Add("{node} writes {number} more attributes", (s, a) => Enumerable.Range(0, int.Parse(a[1], provider: null)).ToList()
            .ForEach(i => s.Cluster.Attributes.Ask(s.Cluster[a[0]], AttributeScope.Permanent, $"more{i}")));
        known.Add("an operator looks after DRBD", (s, _) => s.Cluster.Drbd!.IsLookedAfter = true);
        known.Add("accept the copy on {node}", (s, a) => s.Cluster.Drbd!.Accept(s.Cluster[a[0]]));
        known.Add("too many clients use {group}", (s, a) => Overload(s, a[0], isOverloaded: true));
        known.Add("few clients use {group}", (s, a) => Overload(s, a[0], isOverloaded: false));
        known.Add("the service of {group} hangs on {node}", (s, a) => s.Cluster.Troubles.Hanging.Add((a[1], a[0])));
        known.Add("clients get no answer from {nodes...}", (s, a) => Each(a[0], node => s.Cluster[node].DropClients(false)));
        known.Add("a firewall closes the port of {nodes...}", (s, a) => Each(a[0], node => s.Cluster[node].DropClients(true)));
        known.Add("clients get answers from {nodes...}", (s, a) => Each(a[0], node => s.Cluster[node].DropsClients = false));
        known.Add("the firewall is reloaded on {nodes...}", (s, a) => Each(a[0], node => s.Cluster[node].ReloadFirewall()));
        known.Add("an interface lacks the tc filters on {nodes...}", (s, a) => Each(a[0], node => s.Cluster[node].BareInterface()));
        known.Add("the addresses are flushed on {nodes...}", (s, a) => Each(a[0], node => s.Cluster[node].RemoveAddresses()));
        known.Add("the routes are flushed on {nodes...}", (s, a) => Each(a[0], node => s.Cluster[node].RemoveRoutes()));
        known.Add("the link goes down on {nodes...}", (s, a) => Each(a[0], node => s.Cluster[node].SetLink(LinkState.NoCarrier)));
        known.Add("the interface is deleted on {nodes...}", (s, a) => Each(a[0], node => s.Cluster[node].SetLink(LinkState.Missing)));
        known.Add("no machine has an interface {name}", (s, a) => s.Cluster.Troubles.MissingInterface = a[0]);
        known.Add("the link is back on {nodes...}", (s, a) => Each(a[0], node => s.Cluster[node].SetLink(LinkState.Up)));
        known.Add("a migration takes {time...}", (s, a) => s.Cluster.Troubles.Migration = Words.Time(a[0]));
        known.Add("migrations fail", (s, _) => s.Cluster.Troubles.MigrationsFail = true);
    }

    private static void AddPauses(Vocabulary<Stage> known)
    {
        known.Add("{node} is stunned for {time...}", (s, a) => Stun(s, a[0], Words.Time(a[1])));
        known.Add("the switch stops forwarding", (s, _) => s.Cluster.Pause = new NetworkPause(s.Cluster, dropsCarriers: false));
        known.Add("the switch reboots", (s, _) => s.Cluster.Pause = new NetworkPause(s.Cluster, dropsCarriers: true));
        known.Add("the switch forwards for {nodes...}", (s, a) => Each(a[0], node => s.Cluster.Pause?.EndFor(s.Cluster[node])));
    }

    private static void AddPairFaults(Vocabulary<Stage> known)
    {
        known.Add("the cables of {node} are pulled", (s, a) => s.Cluster[a[0]].PullCables());
        known.Add("the cables of {node} are pulled, unless it would keep a group", (s, a) =>
        {
            if (s.Cluster[a[0]].LetsGoWithoutCables)
                s.Cluster[a[0]].PullCables();
        });
        known.Add("the portal tells {node} that it is revoked", (s, a) => s.Tell(a[0], new PortalRevoked(RemovedIn: 0)));
        known.Add("the portal tells {node} that it is removed", (s, a) =>
            s.Tell(a[0], s.Cluster[a[0]].PortalAnswer = new PortalRevoked(s.Cluster.Revisions.Count)));
        known.Add("the portal welcomes {node}", (s, a) => s.Tell(a[0], new PortalAccepted()));
        known.Add("the cables of {node} are back, and forward after {time...}", (s, a) => s.Cluster[a[0]].PlugCables(Words.Time(a[1])));
        known.Add("the switch port is {fault} on {nodes...}", (s, a) =>
            Each(a[1], node => s.Cluster[node].SetPortFault(Enum.Parse<PortFault>(a[0], ignoreCase: true))));
        known.Add("the switch port works again on {nodes...}", (s, a) => Each(a[0], node => s.Cluster[node].SetPortFault(PortFault.None)));
        known.Add("the cross-over cable loses its carrier on {node}", (s, a) => s.Cluster[a[0]].SetHeartbeatCarrier(false));
        known.Add("the cross-over cable has a carrier on {node}", (s, a) => s.Cluster[a[0]].SetHeartbeatCarrier(true));
    }

    /// <summary>As in a snapshot of a virtual machine: its agent stands still, and its frames are dropped.</summary>
    private static void Stun(Stage stage, string node, TimeSpan time)
    {
        var others = stage.Cluster.Machines.Select(machine => machine.Name).Where(other => other != node).ToList();
        stage.AgentOn(node)?.Pause();
        others.ForEach(other => stage.Cluster.Cut(node, other));
        stage.Run(time);
        others.ForEach(other => stage.Cluster.Join(node, other));
        stage.AgentOn(node)?.Resume();
    }

    private static void Overload(Stage stage, string group, bool isOverloaded)
    {
        stage.Cluster.Troubles.Overloads[group] = isOverloaded;
        foreach (var machine in stage.Cluster.Machines)
            machine.Agent?.LoadChanged();
    }

    private static void Each(string nodes, Action<string> action)
    {
        foreach (var node in Words.List(nodes))
            action(node);
    }

    private static void Condition(Stage stage, string group, string nodes, Eligibility eligibility) =>
        Each(nodes, node => stage.Cluster[node].SetCondition(group, eligibility));

    private static void Path(Stage stage, string[] gaps, bool open)
    {
        var (path, a, b) = (Words.Number(gaps[0]) - 1, stage.Cluster.IndexOf(gaps[1]), stage.Cluster.IndexOf(gaps[2]));
        stage.Cluster.Network.Set(a, b, path, open);
        stage.Cluster.Network.Set(b, a, path, open);
    }

    private static void Standby(Stage stage, string node, bool standby)
    {
        stage.Cluster[node].Standby = standby;
        stage.Tell(node, new StandbyChanged(standby, "operator"));
    }

    private static string GroupOf(Stage stage, string resource) =>
        stage.Configured.Groups.FirstOrDefault(group => group.Resources.Any(r => r.Name == resource))?.Name
        ?? throw new FormatException($"there is no resource {resource}");
}
