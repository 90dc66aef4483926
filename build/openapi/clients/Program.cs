// Uses the client that NSwag generates with its defaults. Arguments: URL, a cluster to change, clusters to write back. Input: a token.
using MyNamespace;

using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", Console.ReadLine()) } };
var (api, cluster) = (new Client(http) { BaseUrl = args[0] }, args[1]);

foreach (var name in args[2..])
{
    var etag = (await api.GetClustersClusterAsync(name)).ETag;
    await PutAsync(name, await api.GetClustersClusterTopologyAsync(name, if_None_Match: null), dryRun: false, etag);
}

var status = await api.GetClustersClusterStatusAsync(cluster, at: null);
var topology = status.Topology;
Console.WriteLine($"VIP {topology.Groups.First().Resources.OfType<IpResource>().Single().Address}");
topology.VirtualServices.First().RealServers.Add(new RealServer { Name = "web3", Address = "192.0.2.23" });
topology.Groups.First().Conditions = [new ProcessCondition { Name = "proxy", Process = "haproxy" }];
Console.WriteLine($"plan for {(await PutAsync(cluster, topology, dryRun: true)).Nodes.Count} nodes");
Console.WriteLine($"revision {(await PutAsync(cluster, topology, dryRun: false, status.Cluster.ETag)).Number}");

var drain = new ActionRequest { Service = "http", RealServer = "web3" };
var plan = await api.PostClustersClusterActionsDrainAsync(cluster, dryRun: true, null, null, null, drain);
Console.WriteLine($"{plan.Changes.Count} change");
var started = await api.PostClustersClusterActionsDrainAsync(cluster, dryRun: false, null, null, null, drain);
ClusterOperation operation;
while ((operation = await api.GetClustersClusterOperationsOperationAsync(cluster, started.Id.Value)).EndedAt is null)
    await Task.Delay(50);
Console.WriteLine($"{operation.Kind} {operation.State}".ToLowerInvariant());

Task<TopologyPlanOrRevisionInfoOrClusterOperation> PutAsync(string name, ClusterTopology body, bool dryRun, string etag = null) =>
    api.PutClustersClusterTopologyAsync(
        name, dryRun, trial: false, allow: null, accept: null, keep: null, if_Match: etag, null, null, null, body);
