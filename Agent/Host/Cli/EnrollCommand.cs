using System.CommandLine;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>enroll</c>: a one-time token for an identity.</summary>
internal static class EnrollCommand
{
    public static Command Build()
    {
        var node = new Option<string>("--node") { Description = "This node's name in the topology.", DefaultValueFactory = _ => Environment.MachineName };
        var kind = new Option<string>("--kind") { Description = "agent, or probe for a client that only measures.", DefaultValueFactory = _ => "agent" };
        kind.AcceptOnlyFromAmong("agent", "probe");
        var replace = new Option<bool>("--replace") { Description = "Leave the cluster that this node belongs to, if it is another one." };
        var options = new PortalOptions();
        var command = options.Command("enroll", "Exchange a one-time token for this node's identity and keys.");
        command.Add(node);
        command.Add(kind);
        command.Add(replace);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            await options.JoinAsync(parsed, async (state, portal, token) =>
            {
                var former = state.ReadIdentity();
                var identity = await Enrolment.EnrollAsync(state, portal, token,
                    parsed.GetRequiredValue(node), parsed.GetRequiredValue(kind), parsed.GetValue(replace), cancellationToken);
                Console.WriteLine($"Enrolled as {identity.Node} of cluster {identity.Cluster}.");
                if (former is not null && !identity.IsSameNode(former) && ControlServer.Answers(state.ControlSocket))
                {
                    Console.WriteLine($"The agent still runs as {former.Node} of cluster {former.Cluster}, and may store that state "
                        + "again. Stop it, run \"clusterportal-agent forget-state\", and start it.");
                }
            });
            return ExitCodes.Ok;
        });
        return command;
    }
}
