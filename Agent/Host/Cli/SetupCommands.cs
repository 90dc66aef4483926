using System.CommandLine;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Cli.Standalone;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Inspection.CutOver;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>init</c> and <c>join</c>: a cluster without a portal.</summary>
internal sealed class SetupCommands
{
    private const string Unit = "clusterportal-agent.service";

    private readonly Option<string> _directory = AgentCommandLine.StateDirOption();
    private readonly Option<string?> _node = new("--node") { Description = "This node's name. Default: by its address or host name." };
    private readonly Option<bool> _replace = new("--replace") { Description = "Leave the cluster that this node belongs to." };

    public Command Init()
    {
        var options = new InitOptions();
        var command = new Command("init", "Create a cluster that needs no portal, and start its first node here.");
        foreach (var option in options.All.Concat([Flags.Allow, Flags.Yes, _node, _replace, _directory]))
            command.Add(option);
        command.SetAction(async (parsed, cancel) =>
        {
            var state = Unused(parsed);
            var topology = options.Read(parsed, parsed.GetValue(_node) ?? Environment.MachineName);
            var node = ThisHost.NodeIn(topology, parsed.GetValue(_node)) ?? throw ThisHost.NotIn(topology, "Run init on one of them.");
            if (!options.Imports(parsed))
                await FirstTrial.RunAsync(topology, node, Approval.Of(parsed, cancel), Console.Out);
            WarnOfSplitBrain(topology);
            Start(state, JoinSecret.ForNew(topology), node);
            FirstAnswer.Await(state.Path, Console.Out);
            if (topology.VirtualServices.Count > 0)
                Console.WriteLine("\"clusterportal host-setup HOST\" prints what each director and real server still needs.");
            PrintHowToJoin(state, topology, node);
            return ExitCodes.Ok;
        });
        return command;
    }

    public Command Join()
    {
        var witness = new Option<bool>("--witness") { Description = "Add this host as the third vote of a pair. It runs nothing." };
        var add = new Option<bool>("--add") { Description = "Add this host as a node, unless the cluster has it already." };
        var command = new Command("join", "Join a cluster that init has created. Reads the join secret from standard input.")
        {
            add, witness, _node, _replace, _directory,
        };
        command.SetAction(parsed =>
        {
            if (parsed.GetValue(add) && parsed.GetValue(witness))
                throw new AgentException("Give either --add or --witness.", ExitCodes.Usage);
            var role = parsed.GetValue(witness) ? JoinAs.Witness : parsed.GetValue(add) ? JoinAs.NewNode : JoinAs.Declared;
            var state = Unused(parsed);
            if (!Console.IsInputRedirected)
                throw new AgentException(JoinSecretText.Usage, ExitCodes.Usage);
            var secret = JoinSecret.Parse(LocalFiles.ReadValue(LocalFiles.StandardInput, CanonicalJson.MaxLength));
            var (current, node, standby) = Joining.Run(secret, parsed.GetValue(_node), role, Console.Out);
            if (role == JoinAs.NewNode)
                WarnOfSplitBrain(current.Topology);
            Start(state, current, node, standby);
            return ExitCodes.Ok;
        });
        return command;
    }

    private static void PrintHowToJoin(StateDirectory state, ClusterTopology topology, string node)
    {
        var secret = state.Standalone.SecretFile;
        Console.WriteLine(topology.Nodes.Count == 1
            ? $"To add a node, copy {secret} to it, and run there: clusterportal join --add < FILE"
            : $"Copy {secret} to each other node, and run there: clusterportal join < FILE");
        Console.WriteLine("That file gives root on every node, so delete the copy afterwards.");
        if (JoinsBeforeQuorum(topology, node) is > 0 and var count)
            Console.WriteLine($"Nothing starts until {count} of the other nodes {(count == 1 ? "has" : "have")} joined, for a majority.");
    }

    /// <summary>The fewest voters that give this node a majority; 0 if the policy lets it start alone.</summary>
    private static int JoinsBeforeQuorum(ClusterTopology topology, string node)
    {
        if (topology.Quorum is not { Policy: QuorumPolicy.Majority or QuorumPolicy.Witness, NoQuorum: not NoQuorumPolicy.Ignore })
            return 0;
        var lacking = (topology.Nodes.Sum(one => one.Votes) / 2) + 1 - topology.Nodes.First(one => one.Name == node).Votes;
        var others = topology.Nodes.Where(one => one.Name != node).Select(one => one.Votes).OrderDescending().ToList();
        var count = 0;
        while (lacking > 0)
            lacking -= others[count++];
        return count;
    }

    private static void WarnOfCapabilities(ClusterTopology topology, string node)
    {
        using var kernel = new LinuxKernel();
        var groups = topology.Groups.Where(group => Planner.IsCandidate(topology, group, node)).ToList();
        foreach (var lack in new VipPrivileges(kernel.Privileges).Lacks(groups))
            Console.WriteLine($"warning: If it runs like this command, {lack}.");
    }

    private static void WarnOfSplitBrain(ClusterTopology topology)
    {
        if (topology.Quorum.Policy != QuorumPolicy.TwoNode)
            return;
        Console.WriteLine("If the two nodes lose contact, both take the VIP (split-brain); \"clusterportal join --witness\" "
            + "on any third machine ends that risk.");
    }

    private static void Start(StateDirectory state, JoinSecret secret, string node, bool standby = false)
    {
        var topology = secret.Topology;
        secret.Install(state, node, standby);
        Console.WriteLine($"This host is {node} of cluster {topology.Name}. Open UDP port {Joining.Ports(topology)} between the nodes.");
        WarnOfCapabilities(topology, node);
        if (standby)
            Console.WriteLine("The other nodes only observe, so this one is in standby. After the take-over, run online here.");
        if (Predecessor.Names(Predecessor.Find()) is [_, ..] found)
            Console.WriteLine($"The agent only observes {string.Join(", ", found)} until you run \"clusterportal take-over\".");
        if (state.Path != StateDirectory.DefaultPath || !Directory.Exists("/run/systemd/system"))
            Console.WriteLine($"Start the agent: clusterportal-agent run --state-dir {state.Path}");
        else if (Tool.Try("systemctl", "enable", "--now", Unit) is { Ok: false } end)
            throw new AgentException($"The node is set up, but \"systemctl enable --now {Unit}\" failed: {end.Reason}");
        else
            Console.WriteLine("The agent runs. \"clusterportal status\" shows the cluster.");
    }

    private StateDirectory Unused(ParseResult parsed)
    {
        var state = StateDirectory.Open(parsed.GetRequiredValue(_directory));
        return state.ReadIdentity() is not { } old || (parsed.GetValue(_replace) && !ControlServer.Answers(state.ControlSocket)) ? state
            : throw new AgentException($"This host is already {old.Node} of cluster {old.Cluster}. To change that cluster, use apply. "
                + (parsed.GetValue(_replace) ? "--replace needs the agent stopped: systemctl stop clusterportal-agent"
                    : "To leave it or to join it again, stop the agent and add --replace."));
    }
}
