using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Server.Tests.Admission;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>What an action's command need not name.</summary>
[Collection(PortalCollection.Name)]
public sealed class ActionDefaultTests(PortalFixture portal) : PlayedCluster(portal)
{
    [Fact]
    public async Task The_only_service_is_the_default()
    {
        Assert.Equal("http/192.0.2.22:80", (string?)(await User.JsonAsync("drain", "192.0.2.22", "--no-wait"))["subject"]);
        Assert.Equal("http/192.0.2.22:80", (string?)(await User.JsonAsync("undrain", "web2", "--no-wait"))["subject"]);
        await User.FailsAsync(2, "Name the real server", "drain");
    }

    [Theory]
    [InlineData(null, null)]
    [InlineData("http", null)]
    [InlineData("web2", "192.0.2.22:80")]
    public void The_one_argument_of_a_check_is_the_service_or_its_server(string? argument, string? server)
    {
        var request = ActionInput.Of(new(OperationKind.RunCheck, Service: argument), Topology).Request;
        Assert.Equal(("http", server), (request.Service, request.RealServer));
    }

    [Fact]
    public void Several_services_are_listed()
    {
        var http = Topology.VirtualServices[0];
        var two = Topology with { VirtualServices = [http, http with { Name = "api", Port = 81 }] };
        var request = ActionInput.Of(new(OperationKind.Drain, RealServer: "web2"), two).Request;
        var error = new ActionPlanner(request, Pictures.Healthy(two, "lb1")).Plan().Error;
        Assert.Equal("Specify a virtual service. The cluster has: http, api.", error?.Message);
    }

    [Fact]
    public async Task Wait_and_cancel_take_the_only_running_operation()
    {
        await User.FailsAsync(6, "No operation is running.", "cancel");
        await User.OkAsync("move", "vip", "lb2", "--no-wait");
        await User.FailsAsync(8, "move vip → lb2 has not ended", "wait", "--timeout", "1");
        Assert.EndsWith(": cancelled\n", await User.OkAsync("cancel"), StringComparison.Ordinal);
        Assert.Contains("Cancelled by", (await User.RunAsync(1, ["wait"])).Errors, StringComparison.Ordinal);
    }
}
