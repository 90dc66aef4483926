using Xunit.Abstractions;
using Xunit.Sdk;

[assembly: TestCollectionOrderer("ClusterPortal.Server.Tests.SharedPortalsFirst", "ClusterPortal.Server.Tests")]

namespace ClusterPortal.Server.Tests;

/// <summary>The tests that share a portal run one after another, for minutes. If they start late, they end alone on idle cores.</summary>
public sealed class SharedPortalsFirst : ITestCollectionOrderer
{
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        new DefaultTestCollectionOrderer().OrderTestCollections(testCollections).OrderByDescending(SharesPortal);

    /// <summary>The name of a class's own collection ends with the name of the class.</summary>
    private static bool SharesPortal(ITestCollection collection) =>
        collection.DisplayName.Split('.')[^1] is PortalCollection.Name or WaitingPortalCollection.Name
            or nameof(Real.RealOperationTests) or nameof(Cli.RealCliTests) or nameof(Install.CertificateTests);
}
