using System.Net;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Inspection.CutOver;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Client.Shell.Edits;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>Proves a join secret against the running members, and gets their newest revision. A new host can also add itself.</summary>
internal static class Joining
{
    /// <summary>A member may still be starting, or be very busy.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(30);

    /// <param name="named">What --node says, if anything.</param>
    /// <returns>Standby: this host would take observing members for dead, and start what their predecessor runs.</returns>
    public static (JoinSecret Current, string Node, bool Standby) Run(JoinSecret secret, string? named, JoinAs role, TextWriter output)
    {
        using var relay = new DirectRelay(secret.Revision.ClusterId, secret.Keys, secret.Topology);
        var node = ThisHost.NodeIn(secret.Topology, named);
        var others = secret.Topology.Nodes.Select(other => other.Name).Where(other => other != node).ToList();
        var hasUnicast = secret.Topology.Paths.Any(path => path.Kind == PathKind.Unicast);
        var (present, predecessors) = (relay.Members.Survey(others), Predecessor.Names(Predecessor.Find()));
        for (var tries = 1; present is [] && hasUnicast && tries < Members.FirstTries; tries++)
            present = relay.Members.Survey(others);
        // Beside heartbeat, which has the port, no agent answers.
        var needsAnswer = node is null || (hasUnicast && !predecessors.Contains(PredecessorProcess.LinuxHa, StringComparer.Ordinal));
        if (present is [] && needsAnswer && hasUnicast && others.Count > 0)
            present = AwaitMembers(relay, others, output);
        if (present.MaxBy(member => member.Revision.Number) is { } newest)
            secret = newest.Revision.Number > secret.Revision.Number ? secret.With(newest.Revision) : secret;
        else if (needsAnswer)
            throw Unanswered(secret.Topology, others, hasUnicast);
        else
            output.WriteLine("warning: The secret was not verified, because no member can answer. Check that status shows the peers up.");
        var topology = relay.Topology = secret.Topology;
        if (ThisHost.NodeIn(topology, named) is { } member)
        {
            var standby = predecessors is [] && topology.Quorum.Witness != member
                && present.Exists(other => other.Report.CutOver is { Observing: true });
            if (topology.Quorum.Witness == member)
                TryDeclaredWitness(secret, present);
            else if (role == JoinAs.Witness)
                throw new AgentException($"This host is {member}, which is no witness. Run join without --witness.");
            return (secret, member, standby);
        }

        if (role == JoinAs.Declared)
            throw ThisHost.NotIn(topology, "Give --add to add it as a node, or --witness for a third vote that runs nothing.");
        if (role == JoinAs.NewNode && present.Exists(other => other.Report.CutOver is { Observing: true }))
            throw new AgentException("Nothing was changed, because the cluster only observes. Add this host after the take-over.");
        var name = named ?? Environment.MachineName;
        if (topology.Nodes.Any(other => other.Name == name))
            throw ThisHost.NotIn(topology, $"The name {name} is taken. Correct that node's address, or give another name with --node.");
        var added = role == JoinAs.Witness
            ? AddWitness(secret, relay, present, name, output)
            : Commit(secret, relay.Members, WithNode(topology, name), output);
        return (added, name, false);
    }

    public static string Ports(ClusterTopology topology) =>
        string.Join(", ", topology.Paths.Where(path => path.Kind != PathKind.Serial).Select(path => path.Port).Distinct());

    private static void TryDeclaredWitness(JoinSecret secret, List<Member> present)
    {
        using var trial = new WitnessTrial(secret, secret.Topology);
        if (trial.Failure(present) is { } failure)
            throw new AgentException($"Nothing was changed, because {failure}");
    }

    /// <summary>The members send heartbeats only to a node of their topology, so the trial has to follow the change.</summary>
    private static JoinSecret AddWitness(JoinSecret secret, DirectRelay relay, List<Member> present, string name, TextWriter output)
    {
        var draft = WithWitness(secret.Topology, name);
        using var trial = new WitnessTrial(secret, draft);
        var added = Commit(secret, relay.Members, draft, output);
        if (trial.Failure(present) is not { } failure)
            return added;
        relay.Topology = draft;
        Commit(added, relay.Members, secret.Topology, TextWriter.Null, without: name);
        throw new AgentException($"The cluster is as before, because {failure}");
    }

    /// <param name="without">A node that need not answer.</param>
    private static JoinSecret Commit(JoinSecret secret, Members members, ClusterTopology draft, TextWriter output, string? without = null)
    {
        var change = new MemberChange(secret, members, draft, source: null) { Without = without is null ? [] : [without] };
        var revision = change.ApplyAsync(Allowance.None, watch: null, output, CancellationToken.None).GetAwaiter().GetResult();
        return secret.With(revision);
    }

    private static List<Member> AwaitMembers(DirectRelay relay, List<string> names, TextWriter output)
    {
        output.WriteLine($"Waiting up to {LongestWait.TotalSeconds} s for an answer from {string.Join(", ", names)} "
            + $"on UDP port {Ports(relay.Topology)}.");
        List<Member> present = [];
        Polling.Until(AnyAnswers, LongestWait, TimeSpan.FromMilliseconds(200));
        return present;

        bool AnyAnswers()
        {
            present = relay.Members.Survey(names);
            return present.Count > 0;
        }
    }

    private static AgentException Unanswered(ClusterTopology topology, List<string> asked, bool hasUnicast) => !hasUnicast
        ? ThisHost.NotIn(topology, "Give --node. Without a unicast path, use \"add node\" for a new node, and copy the secret afterwards.")
        : new($"Nothing was changed, because there is no answer from {string.Join(", ", asked)}. Check that the agent runs there, that "
            + $"the firewall admits UDP port {Ports(topology)}, and that the secret is not from another cluster or an earlier init.");

    private static ClusterTopology WithWitness(ClusterTopology topology, string name)
    {
        if (topology.Quorum.Witness is { } present)
            throw new AgentException($"{present} is the witness. To replace it, apply this host's name and address in its place first.");
        if (topology.Nodes.Sum(node => node.Votes) % 2 == 1)
            throw new AgentException("The cluster has an odd number of votes, so it needs no witness. Give --add for another node.");
        return topology with
        {
            Quorum = new() { Policy = QuorumPolicy.Witness, Witness = name, NoQuorum = topology.Quorum.NoQuorum },
            Nodes = [.. topology.Nodes, new Node { Name = name, Priority = 1, Addresses = OwnAddresses(topology) }],
        };
    }

    /// <summary>A second node makes the pair that init --peer makes. Where two copies could harm data, the majority stays.</summary>
    private static ClusterTopology WithNode(ClusterTopology topology, string name)
    {
        var draft = Draft.Of(topology);
        var isHarmless = topology.Groups.SelectMany(group => group.Resources).All(resource => resource.EndsWithLease);
        NodeVerbs.Add(draft, name, OwnAddresses(topology));
        if (isHarmless && topology.Quorum.Policy == QuorumPolicy.Majority && NodeEdits.Voters(draft.Document) == 2)
            NodeVerbs.AcceptSplitRisk(draft);
        return draft.Topology();
    }

    private static List<NodeAddress> OwnAddresses(ClusterTopology topology) =>
    [
        .. topology.Nodes.SelectMany(node => node.Addresses).DistinctBy(peer => peer.Path, StringComparer.Ordinal)
            .Select(peer => peer with { Address = ThisHost.AddressTowards(IPAddress.Parse(peer.Address)).ToString() }),
    ];
}
