using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The cluster's status, as this node can read it from the members.</summary>
internal static class NodeStatusSource
{
    public static StatusReading Read(string state, bool withFailovers)
    {
        if (ControlPaths.IsForbidden(state))
        {
            var summary = SummarySocket.Read(state);
            return new StatusReading.OfSummary(JsonNode.Parse(summary.Json)!, summary.Text, summary.Provisional);
        }

        var answer = ControlClient.Ask(state, new("snapshot") { AskPeers = true });
        var reports = JsonSerializer.Deserialize(answer.Text!, RelayJson.Default.MemberReports)!;
        var agent = new AskedAgent(reports.Own, reports.Portal);
        if (reports.Topology.Length == 0)
            return new StatusReading.OfCluster(() => OwnReport(reports.Own, view: null), View: null, Failovers: [], agent);
        var collected = MemberStatus.Of(CanonicalJson.ReadStored(reports.Topology), [reports.Own, .. reports.Peers]);
        var status = ClusterView.Judged(collected, reports.Handovers);
        var (view, failovers) = (ClusterView.Of(status), withFailovers ? FailoverHistory.Read(state, status).Moves : []);
        return new StatusReading.OfCluster(Document, view, failovers, agent) { OwnReport = () => OwnReport(reports.Own, view) };

        JsonNode Document() => JsonSerializer.SerializeToNode(status, ContractJson.Default.ClusterStatus)!;
    }

    private static JsonNode OwnReport(NodeReport own, ClusterView? view) =>
        StatusSummary.WithVerdict(JsonSerializer.SerializeToNode(own, ContractJson.Default.NodeReport)!, view);
}
