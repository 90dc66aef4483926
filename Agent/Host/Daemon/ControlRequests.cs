using System.Text.Json;
using ClusterPortal.Agent.Host.Control;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.Succession;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Daemon;

/// <summary>Answers the requests that arrive at the control socket.</summary>
internal sealed class ControlRequests(
    AgentIdentity identity, string incarnation, StatusReporter status, NodeCommands commands, ClusterCommands cluster,
    Replacement replacement, Director director, CutOverCommands cutOver, ReplicaCommands replicas)
{
    /// <param name="portal">The state of the portal connection, for <c>status</c>.</param>
    public ControlResponse Answer(ControlRequest request, string portal)
    {
        var command = new AgentCommand(Guid.Empty, request.Verb, request.Group, request.Target)
        {
            Peers = request.Peers,
            Seconds = request.Seconds,
        };
        switch (request.Verb)
        {
            case "status":
                var peers = request.AskPeers ? cluster.Survey(status.Report()) : PeerReports.None;
                return new ControlResponse(true, StatusText.Of(status.Report(), peers, identity.Cluster, portal));
            case "report":
                return new ControlResponse(true, JsonSerializer.Serialize(status.Report(), ContractJson.Default.NodeReport) + "\n");
            case CutOverStep.Verb:
                var step = cutOver.ExecuteAsync(command with { Step = request.Step }).GetAwaiter().GetResult();
                return new ControlResponse(true, JsonSerializer.Serialize(step, ContractJson.Default.CommandResult));
            case "online" when cutOver.Observing:
                var joined = cutOver.OnlineAsync(request.Force, "command line").GetAwaiter().GetResult();
                return new ControlResponse(joined.Ok, $"{identity.Node} joins the cluster and adopts what runs.\n", joined.Error);
            case "standby" or "online":
                var answer = commands.SetStandby(request.Verb == "standby", "command line");
                var now = request.Verb == "standby" ? "standby: its groups move to other nodes" : "online";
                return new ControlResponse(answer.Ok, answer.Ok ? $"{identity.Node} is {now}.\n" : null, answer.Error, answer.Findings?[0]);
            case "move":
                return cluster.Move(command);
            case "cleanup":
                return cluster.Cleanup(command);
            case "confirm-fenced":
                return cluster.ConfirmFenced(command);
            case SoleCopy.Verb or SoleCopy.UnverifiedVerb:
                return replicas.WriteAlone(request);
            case SoleCopy.AcceptVerb:
                return replicas.AcceptCopy(request.Group);
            case "drill":
                var result = commands.ExecuteAsync(command).GetAwaiter().GetResult();
                return new ControlResponse(result.Ok, Error: result.Error);
            case "incarnation":
                return new ControlResponse(true, incarnation, Note: StandIn.Here ? "standing in" : null);
            case "restart":
                return replacement.Restart();
            case "take-over":
                return replacement.AskedForPlace(request.ReplacesFilter);
            case "ipvs-list":
                return director.Unusable is { } unusable
                    ? new ControlResponse(false, Error: unusable)
                    : new ControlResponse(true, IpvsadmListing.Print(director.Read(), new IpvsInfo("1.2.1", 4096)),
                        Note: director.Kind == TableKind.Memory ? IpvsSupport.Simulated : null);
            default:
                return new ControlResponse(false, Error: $"The agent does not support {request.Verb}.");
        }
    }
}
