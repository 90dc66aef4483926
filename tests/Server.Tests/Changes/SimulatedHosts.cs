using System.Globalization;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>How the simulated hosts treat a declaration. A program's parameters say how long it takes and what is wrong with it.</summary>
internal static class SimulatedHosts
{
    public const string MissingInterface = "eht0";

    private static readonly TimeSpan OtherStart = TimeSpan.FromMilliseconds(400);

    public static OcfResource Program(string name, int startMs) => new OcfResource { Name = name, Type = "app" }
        .With("is", name).With("startMs", startMs.ToString(CultureInfo.InvariantCulture));

    public static OcfResource With(this OcfResource program, string parameter, string value) => program with
    {
        Parameters = new SortedDictionary<string,
            string>(program.Parameters.ToDictionary(), StringComparer.Ordinal)
        { [parameter] = value },
    };

    /// <summary>What clients know it as, whatever the topology calls it.</summary>
    public static string Is(this OcfResource program) => program.Parameters["is"];

    public static ProgramBehaviour BehaviourOf(Resource resource)
    {
        if (resource is not OcfResource program)
            return resource is RouteResource or RuleResource ? new(default, default) : new(OtherStart, OtherStart / 4);
        var start = TimeSpan.FromMilliseconds(int.Parse(program.Parameters["startMs"], CultureInfo.InvariantCulture));
        return program.Parameters.GetValueOrDefault("fault") switch
        {
            null => new(start, start / 4),
            "dies" => new(start, start / 4) { DiesAfter = TimeSpan.FromSeconds(8) },
            "never runs" => new(start, start / 4) { NeverRuns = true },
            "hangs" => new(TimeSpan.FromMilliseconds(program.StartTimeoutMs), start / 4) { StartError = "timed out" },
            _ => new(TimeSpan.Zero, TimeSpan.Zero) { StartError = "it would not start" },
        };
    }

    /// <summary>What the nodes would answer when they check a draft.</summary>
    public static IEnumerable<(string Node, string Resource)> Lacking(ClusterTopology draft, IEnumerable<Resource> altered) =>
        from resource in altered
        where IsVisiblyWrong(resource)
        from node in draft.Nodes
        select (node.Name, resource.Name);

    public static bool IsVisiblyWrong(Resource resource) => resource is IpResource { Interface: MissingInterface }
        || (resource as OcfResource)?.Parameters.GetValueOrDefault("fault") == "missing";
}
