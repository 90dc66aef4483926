namespace ClusterPortal.Server.Tests.Scale;

/// <summary>Two portals over one database that treat any fleet as a large one.</summary>
public sealed class TwoReplicas : IAsyncLifetime
{
    public PortalFixture First { get; } = new() { Settings = { ["Agents:FullReportsUpTo"] = "0" } };

    public PortalFixture Second { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        await First.InitializeAsync();
        Second = await PortalFixture.BesideAsync(First);
    }

    public async Task DisposeAsync()
    {
        await ((IAsyncLifetime)Second).DisposeAsync();
        await ((IAsyncLifetime)First).DisposeAsync();
    }
}
