using Xunit.Sdk;

namespace ClusterPortal.Tests.Support;

/// <summary>A test with a program of the distribution: shown as skipped where that is not installed.</summary>
[TraitDiscoverer(ExtendedSuiteDiscoverer.Name, ExtendedSuiteDiscoverer.Assembly)]
public sealed class FoundFactAttribute : FactAttribute, ITraitAttribute
{
    public FoundFactAttribute(string path)
    {
        if (!File.Exists(path))
            Skip = $"{path} is not installed";
    }
}
