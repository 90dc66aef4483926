namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>The simplest test from the nodes' own network that sees a fault. Each test also sees what those before it see.</summary>
internal enum Sight
{
    Arp,
    Ping,
    Port,

    /// <summary>Any HTTP request.</summary>
    Request,

    /// <summary>A request that HAProxy passes on.</summary>
    Page,

    /// <summary>A node could tell, but no usual test is sure to. The status must only not claim that clients are served.</summary>
    Hints,

    /// <summary>The clients' packets reach no node, which looks the same as having no clients.</summary>
    Nothing,
}

/// <summary>A change of a site that no status rule knows. Whether it is an outage is for the client to say.</summary>
/// <param name="SeenBy">Null: it is harmless.</param>
/// <param name="Begin">Causes it, and returns what ends it.</param>
internal sealed record TruthDraw(string Name, Sight? SeenBy, Func<TruthCluster, Action> Begin)
{
    public Predicate<TruthSite> Fits { get; init; } = _ => true;

    /// <value>How long it takes to bite. It is held for this time and the time that the status may take.</value>
    public int LeadSeconds { get; init; }
}
