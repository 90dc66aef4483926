namespace ClusterPortal.Server.Tests.Operations;

/// <summary>Another portal on the same database. Disposing it stops it, also twice.</summary>
internal sealed class SecondPortal(PortalFixture portal) : IAsyncDisposable
{
    private bool _stopped;

    public PortalFixture Portal => portal;

    public static async Task<SecondPortal> BesideAsync(PortalFixture first) => new(await PortalFixture.BesideAsync(first));

    public async ValueTask DisposeAsync()
    {
        if (!Interlocked.Exchange(ref _stopped, true))
            await ((IAsyncLifetime)portal).DisposeAsync();
    }
}
