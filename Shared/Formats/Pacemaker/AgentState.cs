using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Tells the node attributes that agents write from an administrator's labels. The CIB stores both alike.</summary>
internal sealed class AgentState
{
    private const int LongestName = 256;

    private static readonly string[] Prefixes =
        ["master-", "#health", "hana_", "lpa_", "runs_ers_", "db2hadr_", "rmq-node-attr-", "rabbit-master", "azure-events", "opa-"];

    private static readonly string[] Suffixes =
    [
        "-data-status", "-xlog-loc", "-master-baseline", "-last-committed", "-no-grastate", "-safe-to-bootstrap",
    ];

    /// <summary>These would be labels in a cluster whose agents write nothing.</summary>
    private static readonly string[] LikelySuffixes = ["status", "state", "-bootstrap", "readable"];

    private readonly HashSet<string> _named = new(StringComparer.Ordinal);

    /// <summary>An agent usually names its attributes after itself or its resource.</summary>
    private readonly HashSet<string> _unknownAgents = new(StringComparer.OrdinalIgnoreCase);

    public AgentState(Cib cib)
    {
        _named.UnionWith(cib.All("status").SelectMany(status => status.AttributeNames));
        foreach (var primitive in cib.All("primitive").Take(ResourceTree.MaxPrimitives))
        {
            var declaration = cib.Find("template", primitive.Peek("template")) ?? primitive;
            if (CibAgent.Of(declaration) is { Class: "ocf" } agent && cib.Spend(primitive, declaration.Descendants().Count()))
                Add(primitive, agent, Pairs(primitive, "instance_attributes").Concat(Pairs(declaration, "instance_attributes")));
        }
    }

    /// <value>Some agent may write attributes, also one that looks like a label.</value>
    private bool IsPossible { get; set; }

    public static Sentence Lost(string name) => $"{name} looks like an agent's state, and is not imported. If that agent will run here, "
        + $"plan downtime, and copy the current value with \"clusterportal-agent attribute\" before it starts.";

    public bool Contains(string name) => _named.Contains(name)
        || Array.Exists(Prefixes, prefix => name.StartsWith(prefix, StringComparison.Ordinal))
        || Suffixes.Concat(IsPossible ? LikelySuffixes : []).Any(suffix => name.EndsWith(suffix, StringComparison.OrdinalIgnoreCase))
        || name.Take(LongestName).Index().Any(at => at.Item is '-' or '_' or '.'
            && (_unknownAgents.Contains(name[..at.Index]) || _unknownAgents.Contains(name[(at.Index + 1)..])));

    /// <summary>mysql, mariadb and redis look up in a label how to reach a node.</summary>
    public bool MayRead(string label) => _unknownAgents.Count > 0
        || label.EndsWith("_mysql_master_IP", StringComparison.Ordinal) || label.EndsWith("-tunnel-port", StringComparison.Ordinal);

    private static IEnumerable<CibElement> Pairs(CibElement owner, string tag) => owner.All(tag).SelectMany(set => set.All("nvpair"));

    private void Add(CibElement primitive, CibAgent agent, IEnumerable<CibElement> parameters)
    {
        var naming = parameters.Where(pair => pair.Name.Contains("attr", StringComparison.Ordinal)
            || (pair.Name is "name" && agent.IsOcf("attribute", "ifspeed", "ovsmonitor")));
        _named.UnionWith(naming.Select(pair => pair.Value));
        if (AgentSupport.NeedsOnlyScore(agent.Type))
            return;
        var clone = primitive.Parent?.Tag is "group" ? primitive.Parent.Parent : primitive.Parent;
        var promotes = clone?.Tag is "master"
            || (clone?.Tag is "clone" && Pairs(clone, "meta_attributes").Any(p => p.Name is "promotable"));
        var isDatabase = AgentSupport.NeedsCoordination(agent.Type) || AgentSupport.HasOnePrimary(agent.Type);
        var isUnknown = agent.Provider is not ("heartbeat" or "pacemaker") || (promotes && !isDatabase);
        IsPossible |= promotes || isUnknown;
        if (isUnknown)
            _unknownAgents.UnionWith([primitive.Id, agent.Type]);
    }
}
