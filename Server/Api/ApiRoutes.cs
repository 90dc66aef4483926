using Microsoft.AspNetCore.Authorization;

namespace ClusterPortal.Server.Api;

/// <summary>All of /api/v1.</summary>
public static class ApiRoutes
{
    public static void Map(IEndpointRouteBuilder app)
    {
        var api = app.MapGroup("/api/v1");
        ((IEndpointConventionBuilder)api).Finally(EveryWriteOnce);
        ClustersApi.Map(api);
        TopologyApi.Map(api);
        PartsApi.Map(api);
        RevisionsApi.Map(api);
        WatchApi.Map(api);
        StatusApi.Map(api);
        ReportApi.Map(api);
        TrafficApi.Map(api);
        ConnectionsApi.Map(api);
        AvailabilityApi.Map(api);
        EventsApi.Map(api);
        AlertsApi.Map(api);
        ActionsApi.Map(api);
        WhatIfApi.Map(api);
        ImportApi.Map(api);
        CollectApi.Map(api);
        ExportApi.Map(api);
        AgentsApi.Map(api);
        SignInApi.Map(api);
        UsersApi.Map(api);
        AuditApi.Map(api);
        SchemaApi.Map(api);
    }

    /// <summary>Whatever changes something honours an Idempotency-Key; but for those who have not signed in, whose keys would be anybody's.</summary>
    private static void EveryWriteOnce(EndpointBuilder endpoint)
    {
        var isWrite = endpoint.Metadata.OfType<HttpMethodMetadata>().Any(m => m.HttpMethods.Any(x => !HttpMethods.IsGet(x)));
        if (isWrite && !endpoint.Metadata.OfType<IAllowAnonymous>().Any())
            endpoint.Metadata.Add(new TakesIdempotencyKey());
    }
}
