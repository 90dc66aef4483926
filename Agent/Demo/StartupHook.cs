using System.Diagnostics.CodeAnalysis;
using ClusterPortal.Agent.Demo;
using ClusterPortal.Agent.Host.Directing;

/// <summary>Gives the demo's agents their forwarder. .NET calls it before Main, because DOTNET_STARTUP_HOOKS names this library.</summary>
[SuppressMessage("Design", "MA0047", Justification = "The runtime looks for this name outside any namespace.")]
internal static class StartupHook
{
    public static void Initialize() => IpvsSupport.Forwarder = kernel => new DemoForwarder(kernel);
}
