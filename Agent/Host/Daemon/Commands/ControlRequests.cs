using System.Text.Json;
using ClusterPortal.Agent.Host.Daemon.Succession;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Commands;

/// <summary>The control socket's handlers for this node alone. They word the result for the command line.</summary>
internal sealed class ControlRequests(
    AgentIdentity identity, string incarnation, StatusReporter status, NodeCommands commands, ClusterCommands cluster,
    Director director, CutOverCommands cutOver, HandoverMemory handovers, EventLog events)
{
    public const string Sender = "command line";

    private const int LongestReason = 500;

    /// <summary>As text and with all details, for a support archive and for the command line of 0.7.0.</summary>
    /// <param name="portal">The state of the portal connection; null: there is no portal.</param>
    public ControlResponse Status(bool askPeers, string? portal)
    {
        var (peers, own) = (askPeers ? cluster.Survey() : PeerReports.None, status.Report());
        var view = peers.ViewFrom(own, status.Topology);
        view = askPeers ? handovers.Judge(view) : view;
        var text = new StatusText(view) { Agent = new(own, portal), WithDetails = true };
        return StatusSummary.Response(StatusSummary.TextOf(text.Lines()), view);
    }

    /// <summary>All from which <c>status</c> makes its verdict, also before the node has a topology.</summary>
    /// <param name="portal">As for <see cref="Status"/>.</param>
    public ControlResponse StatusSnapshot(string? portal)
    {
        var (peers, own, topology) = (cluster.Survey(), status.Report(), status.Topology);
        var reports = new MemberReports(topology is null ? "" : CanonicalJson.Write(Secrets.Hide(topology)), own, peers.Reports)
        {
            Portal = portal,
            Handovers = handovers.Judge(peers.ViewFrom(own, topology))?.Status.Problems,
        };
        return new(Ok: true, NestedJson.Text(reports, RelayJson.Default.MemberReports));
    }

    /// <param name="askPeers">Adds the cluster's verdict and problems.</param>
    public ControlResponse Report(bool askPeers)
    {
        var (peers, own) = (askPeers ? cluster.Survey() : null, status.Report());
        var view = peers is null ? null : handovers.Judge(peers.ViewFrom(own, status.Topology));
        var json = JsonSerializer.SerializeToNode(own, ContractJson.Default.NodeReport)!;
        return StatusSummary.Response(StatusSummary.WithVerdict(json, view).ToJsonString() + "\n", view);
    }

    public ControlResponse CutOver(AgentCommand command) =>
        new(true, JsonSerializer.Serialize(cutOver.StepAsync(command).GetAwaiter().GetResult(), ContractJson.Default.CommandResult));

    public ControlResponse Online(bool force)
    {
        if (!cutOver.Observing)
            return SetStandby(standby: false);
        var joined = cutOver.OnlineAsync(force, Sender).GetAwaiter().GetResult();
        return new ControlResponse(joined.Ok, $"{identity.Node} joins the cluster and adopts what runs.\n", joined.Error);
    }

    public ControlResponse SetStandby(bool standby)
    {
        var answer = commands.SetStandby(standby, Sender);
        var now = standby ? "standby: its groups move to other nodes" : "online";
        return new ControlResponse(answer.Ok, answer.Ok ? $"{identity.Node} is {now}.\n" : null, answer.Error, answer.Findings?[0]);
    }

    public ControlResponse Drill(AgentCommand command)
    {
        var result = commands.Practise(command);
        return new ControlResponse(result.Ok, Error: result.Error);
    }

    public ControlResponse RecordReason(ControlRequest request)
    {
        if (request.Arguments is not [var verb, var user, var why])
            return new(Ok: false, Error: "A reason needs its command and its user.");
        events.Emit(EventKind.OperatorAction, EventSeverity.Info, ("verb", verb), ("target", request.Target ?? identity.Cluster),
            ("by", user), ("reason", "given"), ("why", string.Concat(why.EnumerateRunes().Take(LongestReason))));
        return new(Ok: true);
    }

    public ControlResponse Incarnation() => new(true, incarnation, Note: StandIn.Here ? "standing in" : null);

    public ControlResponse ListTable() => director.Unusable is { } unusable
        ? new ControlResponse(false, Error: unusable.ToString())
        : new ControlResponse(true, IpvsadmListing.Print(director.Read(), new IpvsInfo("1.2.1", 4096)),
            Note: director.Kind == TableKind.Memory ? (director.NotForwarding ?? IpvsSupport.Forwarded).ToString() : null);
}
