using ClusterPortal.Shared.Contracts;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>The error of run-check and self-test, which fail if a real server does.</summary>
internal static class FailedServers
{
    /// <summary>Null: no server has failed.</summary>
    public static Sentence? Tell(string kind, IReadOnlyList<(string Node, CommandResult Answer)> answers)
    {
        var failures = answers.SelectMany(one => one.Answer.FailedServers ?? [], (one, server) => (one.Node, Server: server)).ToList();
        if (failures.Count == 0)
            return null;
        var nodesByServer = failures.GroupBy(one => one.Server, one => one.Node, StringComparer.Ordinal);
        var alike = nodesByServer.GroupBy(nodes => Some(nodes), nodes => nodes.Key, StringComparer.Ordinal);
        return Sentence.Join(alike.Select(servers => Tell(kind, Some(servers), nodes: servers.Key)));
    }

    private static Sentence Tell(string kind, string servers, string nodes) => kind == OperationKind.SelfTest
        ? (Sentence)$"The self-test of {servers} fails on {nodes}."
        : $"The health check of {servers} fails on {nodes}.";
}
