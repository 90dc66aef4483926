using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Moves;

/// <summary>The downtime of a planned move of three OCF resources in a pair. The agents and Pacemaker take turns.</summary>
internal static class OcfMoveBenchmark
{
    private const int RoundTrips = 3;

    private static readonly int[] CallMilliseconds = [10, 500];
    private static readonly string[] RoundTrip = ["b", "a"];

    public static void Run()
    {
        using var pacemaker = new PacemakerPair();
        using var agents = new AgentCluster(hosts: 2);
        pacemaker.Start();
        var resources = StartAgents(agents);
        Console.WriteLine(Figures.Table("ocf", "Each call takes, ms | ClusterPortal, ms (calls) | Pacemaker, ms (calls) | Ratio",
            CallMilliseconds.Select(Row)));

        string Row(int milliseconds)
        {
            resources.SetCallTime(milliseconds);
            pacemaker.Resources.SetCallTime(milliseconds);
            var moves = Enumerable.Repeat(RoundTrip, RoundTrips).SelectMany(nodes => nodes)
                .Select(node => (Ours: resources.Measure(MoveTo, node), Theirs: pacemaker.Resources.Measure(pacemaker.MoveTo, node)))
                .ToList();
            var ours = Median(moves.ConvertAll(move => move.Ours));
            var theirs = Median(moves.ConvertAll(move => move.Theirs));
            var ratio = Median(moves.ConvertAll(move => move.Ours.Milliseconds / move.Theirs.Milliseconds));
            return FormattableString.Invariant(
                $"{milliseconds} | {ours.Milliseconds:0} ({ours.Calls}) | {theirs.Milliseconds:0} ({theirs.Calls}) | {ratio:0.00}");
        }

        void MoveTo(string node) => agents.Order(1, node == "a" ? "online" : "standby");
    }

    private static T Median<T>(List<T> values) => values.Order().ElementAt(values.Count / 2);

    private static TimedResources StartAgents(AgentCluster agents)
    {
        var resources = new TimedResources(agents.PathOf("ocf"));
        var declared = TimedResources.Names.Select(name => new OcfResource
        {
            Name = name,
            Provider = TimedResources.Provider,
            Type = TimedResources.Type,
            MonitorIntervalMs = TimedResources.MonitorSeconds * 1_000,
        });
        // Each agent records in /run what it has started.
        agents.Wrapper = _ => ["sh", "-ec", "mount -t tmpfs own /run; exec \"$@\"", "sh", "env", "OCF_ROOT=" + resources.OcfRoot];
        agents.StartAll(new ClusterTopology
        {
            Name = "moves",
            Nodes = [AgentCluster.NodeOf(1), AgentCluster.NodeOf(2)],
            Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast, Interface = "eth1" }],
            Failback = new Failback { Mode = FailbackMode.On },
            Groups = [new Group { Name = "web", Resources = [.. declared] }],
        });
        resources.WaitUntilOn("a");
        return resources;
    }
}
