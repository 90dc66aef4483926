using System.CommandLine;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>
/// <c>forget-state</c>. It neither stops nor starts the agent: several nodes may have to forget before the first one starts.
/// </summary>
internal static class ForgetStateCommand
{
    public static Command Build()
    {
        var directory = AgentCommandLine.StateDirOption();
        var force = new Option<bool>("--force") { Description = "Also on a dismissed node, which may then start its groups." };
        var command = new Command("forget-state", "After a restore, with the agent stopped: forget votes, attributes and DRBD records.")
        {
            force, directory,
        };
        command.SetAction(parsed =>
        {
            Run(StateDirectory.Open(parsed.GetRequiredValue(directory)), parsed.GetValue(force), Console.Out);
            return ExitCodes.Ok;
        });
        return command;
    }

    internal static void Run(StateDirectory state, bool force, TextWriter output)
    {
        var identity = state.ReadIdentity() ?? throw AgentStart.NotEnrolled(state);
        using var alone = state.TryLockOutAgents();
        if (alone is null || ControlServer.Answers(state.ControlSocket)) // older agents take no lock
        {
            throw new AgentException("Nothing was changed, because the agent is running and would store its state again. "
                + "If the node has already rejoined, leave it running: it is too late to forget, and quorum may need its vote. "
                + "Otherwise, first run: systemctl stop clusterportal-agent");
        }

        if (!force && state.ReadCore() is { Dismissal: not null } core && core.DismissedAgent == identity.AgentId)
        {
            throw new AgentException($"Nothing was changed, because the cluster has dismissed {identity.Node}. If it forgot that, it "
                + "could start its groups beside the other nodes. Give --force only if those are off, or if you add this node to the cluster "
                + "again before its agent starts.");
        }

        state.ForgetCore();
        output.WriteLine($"""
            {identity.Node} has forgotten the agreed votes, its lease grants, the attributes, which DRBD copies are current, and what
            absent nodes may still run. It learns the votes, attributes and DRBD records from the other nodes. What none of them has is lost.
            It is still {identity.Node} of cluster {identity.Cluster}, with its keys, revision and standby. If this machine is a copy and
            the original is still in use, enrol or join it under a name of its own before you start the agent.
            If other nodes must forget too, do that first. Then: systemctl start clusterportal-agent
            """);
    }
}
