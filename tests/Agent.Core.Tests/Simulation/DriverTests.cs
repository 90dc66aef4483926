using ClusterPortal.Agent.Core.Execution;

namespace ClusterPortal.Agent.Core.Tests.Simulation;

public sealed class DriverTests
{
    /// <summary>A driver that omits such a method compiles, and then takes another path than the agent.</summary>
    [Fact]
    public void No_interface_of_the_core_has_a_default_method() => Assert.Empty(
        from type in typeof(IProgramRunner).Assembly.GetTypes()
        where type.IsInterface
        from method in type.GetMethods()
        where !method.IsAbstract
        select $"{type.Name}.{method.Name}");
}
