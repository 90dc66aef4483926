using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Checks;

/// <summary>run-check: asks real servers at once, from this node, whether it is a director or not. Nothing that is counted changes by it.</summary>
public static class CheckNow
{
    /// <summary>One answer is one message of under 60 kB.</summary>
    private const int MostServers = 100;

    /// <summary>Somebody waits for the answer; checks themselves may have more patience.</summary>
    private const int LongestTimeoutMs = 8_000;

    public static async Task<CommandResult> RunAsync(
        ClusterTopology? topology, AgentCommand command, TimeProvider time, int longestMs = LongestTimeoutMs)
    {
        ArgumentNullException.ThrowIfNull(command);
        if (topology?.VirtualServices.FirstOrDefault(s => s.Name == command.Service) is not { } service)
            return CommandResult.Refused($"There is no virtual service {command.Service} in this node's revision.");
        var servers = service.RealServers.Where(r => command.RealServer is null || command.RealServer == IpvsCompiler.ServerName(service, r) || command.RealServer == r.Name).ToList();
        if (servers.Count == 0)
            return CommandResult.Refused(command.RealServer is null ? (Sentence)$"{service.Name} has no real server." : $"{service.Name} has no real server {command.RealServer}.");
        var findings = await Task.WhenAll(servers.Take(MostServers).Select(s => RunAsync(service, s, time, longestMs)));
        return CommandResult.Found(ok: true, servers.Count > MostServers ? [.. findings, $"{servers.Count - MostServers} more were not checked. Name a real server to check it."] : findings);
    }

    private static async Task<Sentence> RunAsync(VirtualService service, RealServer server, TimeProvider time, int longestMs)
    {
        var check = server.Check ?? service.Check;
        var target = new CheckTarget(service, server with { Check = check with { TimeoutMs = Math.Min(check.TimeoutMs, longestMs) } });
        var outcome = await CheckRunner.RunAsync(target, negotiate: true, time, CancellationToken.None);
        Sentence result = outcome.Ok
            ? (Sentence)$"{target.Name} is up after {outcome.Took.TotalMilliseconds:0.0} ms: {outcome.Detail}"
            : $"{target.Name} is down after {outcome.Took.TotalMilliseconds:0.0} ms: {outcome.Detail}";
        if (outcome.CertificateEnds is { } ends)
            result = $"{result}; its certificate expires on {ends:yyyy-MM-dd}";
        return outcome.Said.Length > 0 ? (Sentence)$"{result}; response: {outcome.Said}" : result;
    }
}
