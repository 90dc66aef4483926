using ClusterPortal.Client.Model.Actions;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Services;

/// <summary>Drains the ticked servers of a service one after another, or ends their drains.</summary>
/// <param name="kind">Drain or undrain.</param>
/// <param name="selected">The ticked servers, as address:port. A server is unticked when its action has begun.</param>
internal sealed class DrainSeries(string kind, ServiceRow service, HashSet<string> selected)
{
    public string Why { get; init; } = "";

    public List<ServerRow> Servers =>
        [.. service.Servers.Where(server => selected.Contains(server.Remote) && server.Drain == (kind == OperationKind.Undrain))];

    public long Connections => Servers.Sum(server => server.Report?.ActiveConnections ?? 0);

    public int Remaining => service.Servers.Count(server => server is { IsDeclared: true, Why: null } && !selected.Contains(server.Remote));

    public bool LeavesNone => kind == OperationKind.Drain && Remaining == 0;

    public string Commands(string cluster) => string.Join('\n', Servers.Select(server => CliCommand.Action(cluster, Request(server))));

    /// <summary>Each action is planned after the one before. The first that could hurt is asked about, and ends the series.</summary>
    public async Task<PortalError?> RunAsync(IPortal portal, string cluster, Func<OperationRequest, Task> ask)
    {
        foreach (var request in Servers.ConvertAll(Request))
        {
            var plan = await portal.PlanAction(cluster, request);
            if (!Adviser.IsHarmless(request, plan))
            {
                await ask(request);
                break;
            }

            var started = await portal.Start(cluster, request, plan.Value!.Consent);
            if (started.Error is not null)
                return started.Error;
            selected.Remove(request.RealServer!);
        }

        return null;
    }

    private OperationRequest Request(ServerRow server) => new(kind, Service: service.Name, RealServer: server.Remote, Why: Why);
}
