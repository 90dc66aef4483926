using Xunit.Abstractions;
using Xunit.Sdk;

namespace ClusterPortal.Tests.Support;

/// <summary>Puts a test into the extended suite, for attributes that ask for more than <c>./portal test</c> provides.</summary>
public sealed class ExtendedSuiteDiscoverer : ITraitDiscoverer
{
    public const string Name = "ClusterPortal.Tests.Support." + nameof(ExtendedSuiteDiscoverer);
    public const string Assembly = "ClusterPortal.Tests.Support";

    public IEnumerable<KeyValuePair<string, string>> GetTraits(IAttributeInfo traitAttribute) => [new("Suite", "extended")];
}
