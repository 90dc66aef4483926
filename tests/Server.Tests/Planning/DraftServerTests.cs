using ClusterPortal.Agent.Host.Inspection.Readiness;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Planning;

/// <summary>A draft's health checks, with the test's portal as the real server.</summary>
[Collection(PortalCollection.Name)]
public sealed class DraftServerTests(PortalFixture portal)
{
    private static readonly ClusterTopology Before = Samples.Topology("web");

    [Theory]
    [InlineData("^", null, 0)]
    [InlineData("no such text", null, 1)]
    [InlineData("no such text", "hunter22", 0)] // with a masked password it only connects
    public async Task A_new_server_is_checked(string expected, string? password, int failures)
    {
        var check = new HealthCheck { Type = CheckType.Negotiate, Service = "http", Request = "/healthz", Receive = expected };
        var found = await DraftServers.FailingAsync([Added(check with { Password = password })], TimeProvider.System);
        Assert.Equal(Enumerable.Repeat("/virtualServices/0/realServers/2", failures), found.Select(finding => finding.Pointer));
    }

    [Fact]
    public async Task A_drafts_program_is_not_run() => Assert.Empty(
        await DraftServers.FailingAsync([Added(new() { Type = CheckType.Command, Command = ["/bin/false"] })], TimeProvider.System));

    private DraftServer Added(HealthCheck check)
    {
        var service = Before.VirtualServices[0];
        var server = new RealServer { Address = "127.0.0.1", Port = portal.Address.Port, Check = check };
        var draft = Before with { VirtualServices = [service with { RealServers = [.. service.RealServers, server] }] };
        Assert.Null(new DraftNeeds(Before, draft).Of("web1"));
        return Assert.Single(new DraftNeeds(Before, draft).Of("lb2")!.Servers!);
    }
}
