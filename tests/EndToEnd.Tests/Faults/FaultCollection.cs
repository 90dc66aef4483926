namespace ClusterPortal.EndToEnd.Tests.Faults;

/// <summary>A demo of its own, because the everyday tasks leave the shared one without an agent on web2.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class FaultCollection : ICollectionFixture<Demonstration>
{
    public const string Name = "faults";
}
