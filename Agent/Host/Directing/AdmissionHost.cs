using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Ipvs;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>Runs the self-tests of <see cref="ServerAdmission"/> on this node. For the director's thread.</summary>
/// <param name="running">The groups that run here.</param>
/// <param name="post">Runs an action on the director's thread.</param>
internal sealed class AdmissionHost(IKernel kernel, IIpvs ipvs, HealthMonitor health, IReadOnlySet<string> running, Action<Action> post)
    : IAdmissionHost
{
    private static readonly TimeSpan LongestTest = 2 * ServerTest.AnswerTime;

    private Dictionary<IpvsServiceKey, Instant> _seenAt = [];
    private IReadOnlyDictionary<IPAddress, string> _names = new Dictionary<IPAddress, string>();
    private HashSet<string> _onDirectors = new(StringComparer.Ordinal);

    /// <value>The table forwards packets, unlike one that is only simulated.</value>
    public required bool Forwards { get; init; }

    public required Func<IReadOnlySet<IPAddress>> OwnAddresses { get; init; }

    public void Follow(ClusterTopology topology, DeclaredServices services)
    {
        _names = services.Nodes;
        var nodes = new ServerNodes(topology);
        var directors = topology.Nodes.Select(node => node.Name).Where(topology.MayDirect).ToHashSet(StringComparer.Ordinal);
        _onDirectors = services.All.SelectMany(declared => declared.Service.RealServers)
            .Where(server => nodes.Of(server) is { } node && directors.Contains(node))
            .Select(server => server.Address).ToHashSet(StringComparer.Ordinal);
    }

    /// <summary>A process that ends during a test leaves that test's service in the table.</summary>
    public void RemoveLeftOvers(IpvsTable table, Instant now)
    {
        _seenAt = table.Services.Select(entry => entry.Service.Key).Where(IpvsProbe.IsOwn)
            .ToDictionary(key => key, key => _seenAt.GetValueOrDefault(key, now));
        List<IpvsOperation> deletions = [.. _seenAt.Where(one => now - one.Value > LongestTest).Select(one => new DeleteService(one.Key))];
        if (deletions.Count > 0)
            ipvs.Apply(deletions);
    }

    public bool CanTest(DeclaredService declared, RealServer server)
    {
        if (!Forwards || (server.Check ?? declared.Service.Check).Type == CheckType.On || ServerTest.TargetOf(declared, server) is null)
            return false;
        var address = IPAddress.Parse(server.Address);
        if (server.SelfTest == false || IPAddress.IsLoopback(address) || OwnAddresses().Contains(address))
            return false;
        var isOwner = running.Contains(declared.Group.Name);
        if (server.Forwarding == ForwardingMethod.Masq)
            return isOwner; // the answer goes to the VIP

        // A director that runs the group would balance the test's SYN again.
        return !_onDirectors.Contains(server.Address) || (isOwner && !declared.Group.IsActiveActive());
    }

    public void Start(AdmissionTest test, Action<ServerResult> finish)
    {
        var attempts = new ServerTest(kernel, ipvs, test.Service, _names);
        _ = Threads.Start("self-test", () =>
        {
            var result = test.Run(attempts.Run);
            post(() => finish(result));
        });
    }

    public void Withhold(DeclaredService declared, RealServer server, Withholding? reason) =>
        health.Withhold(declared.Service, server, reason);
}
