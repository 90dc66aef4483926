using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>
/// Runs the self-test for the real servers that a rollout adds. Their health checks go to their own addresses, and so pass on a server
/// that drops what the director forwards.
/// </summary>
internal sealed class NewServerReview(INodeChannel channel, ClusterView view)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    /// <returns>A failure is harm only if another server passes. Otherwise the network may not carry the test.</returns>
    public async Task<IReadOnlyList<(bool IsHarm, Sentence Text)>> FailuresAsync(
        IEnumerable<NewServer> servers, CancellationToken cancellationToken)
    {
        var results = await Task.WhenAll(
            from added in servers
            from service in view.Services
            where service.Declared.Name == added.Service && service.Director is not null
            from server in service.Declared.RealServers
            where IpvsCompiler.ServerName(service.Declared, server) == added.Server
            select JudgeAsync(service, server, cancellationToken));
        return [.. results.OfType<(bool, Sentence)>()];
    }

    private async Task<(bool, Sentence)?> JudgeAsync(ServiceView service, RealServer server, CancellationToken cancellationToken)
    {
        if (await TestAsync(server) is not { Ok: false, Error: null }
            || await TestAsync(server) is not { Ok: false, Error: null, Findings: [_, ..] findings })
            return null;
        var health = view.HealthOf(service.Declared.Name);
        var others = await Task.WhenAll(ServerHealth.Candidates(service.Declared).Where(other => other != server
            && other.Forwarding == server.Forwarding && health.StateOf(service.Declared, other) == CheckState.Up)
            .Take(2).Select(TestAsync));
        return (others.Any(result => result?.Ok == true), Sentence.Join(findings.Select(Sentence.Reported)));

        Task<CommandResult?> TestAsync(RealServer one) => channel.AskAsync(service.Director!.Node,
            new(Guid.Empty, OperationKind.SelfTest, Target: IpvsCompiler.ServerName(service.Declared, one))
            {
                Service = service.Declared.Name,
            }, Patience, cancellationToken);
    }
}
