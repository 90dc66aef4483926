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
        if (topology?.VirtualServices.FirstOrDefault(s => s.Name == command.Service) is not { } service)
            return CommandResult.Refused($"There is no virtual service {command.Service} in this node's revision.");
        var servers = service.RealServers.Where(r => command.RealServer is null || command.RealServer == IpvsCompiler.ServerName(service, r) || command.RealServer == r.Name).ToList();
        if (servers.Count == 0)
            return CommandResult.Refused(command.RealServer is null ? (Sentence)$"{service.Name} has no real server." : $"{service.Name} has no real server {command.RealServer}.");
        var results = await Task.WhenAll(servers.Take(MostServers).Select(s => RunAsync(service, s, time, longestMs)));
        var findings = results.Select(result => Finding(result.Server, result.Outcome)).ToList();
        if (servers.Count > MostServers)
            findings.Add($"{servers.Count - MostServers} more were not checked. Name a real server to check it.");
        var failed = results.Where(result => !result.Outcome.Ok).Select(result => result.Server);
        return CommandResult.Found(ok: servers.Count <= MostServers, findings) with { FailedServers = [.. failed] };
    }

    private static async Task<(string Server, CheckOutcome Outcome)> RunAsync(
        VirtualService service, RealServer server, TimeProvider time, int longestMs)
    {
        var check = server.Check ?? service.Check;
        var target = new CheckTarget(service, server with { Check = check with { TimeoutMs = Math.Min(check.TimeoutMs, longestMs) } });
        return (target.Name, await CheckRunner.RunAsync(target, negotiate: true, time, CancellationToken.None));
    }

    private static Sentence Finding(string server, CheckOutcome outcome)
    {
        Sentence result = outcome.Ok
            ? (Sentence)$"{server} is up after {outcome.Took.TotalMilliseconds:0.0} ms: {outcome.Detail}"
            : $"{server} is down after {outcome.Took.TotalMilliseconds:0.0} ms: {outcome.Detail}";
        if (outcome.Certificate?.Ends is { } ends)
            result = $"{result}; its certificate expires on {ends:yyyy-MM-dd}";
        return outcome.Said.Length > 0 ? (Sentence)$"{result}; response: {outcome.Said}" : result;
    }
}
