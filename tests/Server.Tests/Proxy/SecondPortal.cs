namespace ClusterPortal.Server.Tests.Proxy;

internal static class SecondPortal
{
    /// <summary>A replica of the shared portal with settings that later replicas do not inherit.</summary>
    public static async Task<PortalFixture> StartAsync(PortalFixture first, params (string Name, string Value)[] settings)
    {
        foreach (var (name, value) in settings)
            first.Settings.Add(name, value);
        try
        {
            return await PortalFixture.BesideAsync(first);
        }
        finally
        {
            foreach (var (name, _) in settings)
                first.Settings.Remove(name);
        }
    }
}
