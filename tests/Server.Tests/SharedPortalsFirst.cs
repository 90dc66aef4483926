using Xunit.Abstractions;
using Xunit.Sdk;

[assembly: TestCollectionOrderer("ClusterPortal.Server.Tests.SharedPortalsFirst", "ClusterPortal.Server.Tests")]

namespace ClusterPortal.Server.Tests;

/// <summary>The tests that share a portal run one after another, for minutes. If they start late, they end alone on idle cores.</summary>
public sealed class SharedPortalsFirst : ITestCollectionOrderer
{
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        new DefaultTestCollectionOrderer().OrderTestCollections(testCollections)
            .OrderByDescending(collection => collection.DisplayName is PortalCollection.Name or WaitingPortalCollection.Name);
}
