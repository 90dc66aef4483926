using Xunit.Sdk;

namespace ClusterPortal.Checks.Tests.Servers;

/// <summary>A test against a real server: shown as skipped, with the reason, where that is not installed.</summary>
[TraitDiscoverer(ExtendedSuiteDiscoverer.Name, ExtendedSuiteDiscoverer.Assembly)]
public sealed class ServerFactAttribute : FactAttribute, ITraitAttribute
{
    public ServerFactAttribute(string program) => Skip = ServerProcess.Refusal(program)!;
}

[TraitDiscoverer(ExtendedSuiteDiscoverer.Name, ExtendedSuiteDiscoverer.Assembly)]
public sealed class ServerTheoryAttribute : TheoryAttribute, ITraitAttribute
{
    public ServerTheoryAttribute(string program) => Skip = ServerProcess.Refusal(program)!;
}
