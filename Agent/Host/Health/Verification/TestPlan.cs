using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>Which tests a topology gives each VIP. A VIP keeps its history for as long as the topology declares it.</summary>
/// <param name="worked">From the previous agent: for each test that has succeeded, its path.</param>
internal sealed class TestPlan(string node, IReadOnlyDictionary<string, string> worked)
{
    /// <summary>
    /// An echo request takes an entry in the neighbour table, which holds 1,024 by default and which heartbeats need too.
    /// </summary>
    public const int MostEntries = 128;

    private IReadOnlyDictionary<string, string>? _stored = worked;

    /// <value>Also those of stopped groups.</value>
    public IReadOnlyList<TestedVip> All { get; private set; } = [];

    /// <summary>The VIPs to test. Those with a check come first, and each group's first before any group's second.</summary>
    public List<TestedVip> Follow(ClusterTopology declared)
    {
        var topology = DefaultClientChecks.Add(declared);
        var known = All.DistinctBy(vip => vip.Text, StringComparer.Ordinal).ToDictionary(vip => vip.Text, StringComparer.Ordinal);
        var vips = new List<(TestedVip Vip, int Place, bool IsTested)>();
        foreach (var (group, written) in topology.Groups.Zip(declared.Groups))
        {
            var isDeclared = ClientCheck.Of(declared, written).Any();
            var checks = ClientCheck.Of(topology, group).ToLookup(check => check.Address, StringComparer.Ordinal);
            foreach (var (place, resource) in group.Resources.OfType<IpResource>().Index())
            {
                if (!known.Remove(resource.Address, out var vip))
                    vip = new(resource.Address);
                (vip.Group, vip.IsResolved) = (group.Name, resource.Routed != true && !group.IsInCloud(resource));
                vip.Checks = [.. checks[resource.Address].SelectMany(check => Run(check, isDeclared, topology, vip.Checks))];
                vip.Leads = place == 0 || vip.Checks.Count > 0;
                vips.Add((vip, vip.Checks.Count > 0 ? -1 : place, ClientCheck.IsTested(group)));
                if (!vips[^1].IsTested)
                    vip.Stop();
            }
        }

        All = vips.ConvertAll(one => one.Vip);
        foreach (var record in _stored is null ? [] : All.SelectMany(vip => vip.Records))
            record.WorkedOver = _stored!.GetValueOrDefault(record.Key);
        _stored = null;
        List<TestedVip> tested = [.. vips.Where(one => one.IsTested).OrderBy(one => one.Place).Select(one => one.Vip)];
        foreach (var (rank, vip) in tested.Index())
            vip.HasEntry = rank < MostEntries;
        return tested;
    }

    private IEnumerable<RunningCheck> Run(ClientCheck check, bool isDeclared, ClusterTopology topology, List<RunningCheck> earlier)
    {
        var running = new RunningCheck(check, isDeclared, topology, node).Or(earlier);
        if (isDeclared && DefaultClientChecks.HealthPathBeside(check) is { } path)
        {
            var frequent = new RunningCheck(path, isDeclared: false, topology, node).Or(earlier);
            frequent.Wakes = running;
            yield return frequent;
        }

        yield return running;
    }
}
