namespace ClusterPortal.EndToEnd.Tests.Proxy;

/// <summary>Runs after the demonstration, whose timing would suffer beside two more portals.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class ProxyCollection : ICollectionFixture<TwoPortals>
{
    public const string Name = "proxy";
}
