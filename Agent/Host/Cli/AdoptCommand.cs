using System.CommandLine;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>adopt</c>: root on a node lets a new portal take over the running cluster.</summary>
internal static class AdoptCommand
{
    public static Command Build(TimeProvider time)
    {
        var options = new PortalOptions();
        var command = options.Command("adopt", "Let a new portal take over this node's cluster. Nothing stops or moves.");
        command.SetAction(async (parsed, cancellationToken) =>
        {
            await options.JoinAsync(parsed, async (state, portal, token) =>
            {
                if (ControlServer.Answers(state.ControlSocket))
                    RunningVersions.RefuseTooOld(state.Path); // an adoption ends with a restart in place
                var identity = await Enrolment.AdoptAsync(state, portal, token, cancellationToken);
                Console.WriteLine($"The portal {portal.Text} has adopted {identity.Node} of cluster {identity.Cluster}.");
                try
                {
                    await ControlCommands.RestartAsync(state.Path, time, cancellationToken);
                }
                catch (AgentException e) when (e.ExitCode == ExitCodes.NotRunning)
                {
                    Console.WriteLine("The agent is not running. It connects to that portal when you start it.");
                }
                catch (AgentException e)
                {
                    throw new AgentException($"{e.Message} The adoption is stored; finish it with clusterportal-agent restart.", e);
                }
            });
            return ExitCodes.Ok;
        });
        return command;
    }
}
