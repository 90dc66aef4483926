using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>Keeps this program from taking the place of an agent that is too old, or a place beside one.</summary>
internal static class RunningVersions
{
    /// <summary>A peer that is down or does not answer refuses nothing. If it is too old, the status names it when it answers.</summary>
    /// <exception cref="AgentException">The running agent or a peer is too old, or no agent runs.</exception>
    public static void RefuseTooOld(string stateDirectory)
    {
        // Read without the contract, which an agent of unknown age may not meet.
        var own = JsonNode.Parse(ControlClient.Ask(stateDirectory, new ControlRequest(Members.ReportVerb)).Text!)!;
        RefuseTooOld($"{own["node"]}", (string?)own["agentVersion"]);
        if (own["peers"] is not JsonArray { Count: > 0 })
            return;
        var snapshot = ControlClient.Ask(stateDirectory, new ControlRequest("snapshot")).Text!;
        foreach (var peer in JsonSerializer.Deserialize(snapshot, RelayJson.Default.MemberReports)!.Peers)
            RefuseTooOld(peer.Node, peer.AgentVersion);
    }

    private static void RefuseTooOld(string node, string? version)
    {
        if (PreviousRelease.IsNewerThan(version))
            throw new AgentException($"Nothing was changed. {PreviousRelease.Refusal(node, version)}");
    }
}
