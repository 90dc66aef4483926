using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>One cluster for all tests of a class, started by the first that needs it. Each leaves it as it was; after one that failed the next gets a new one.</summary>
public sealed class SharedRealCluster : IAsyncLifetime
{
    private RealCluster? _cluster;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task TellAsync(ITestOutputHelper output, Func<RealCluster, Task> story)
    {
        var isNew = _cluster is null;
        var cluster = _cluster ??= new RealCluster();
        try
        {
            if (isNew)
                await cluster.StartAsync();
            await story(cluster);
            cluster.AssertUnharmed();
        }
        catch
        {
            output.WriteLine(cluster.Logs());
            await DisposeAsync();
            throw;
        }
    }

    public async Task DisposeAsync()
    {
        if (_cluster is { } cluster)
            await cluster.DisposeAsync();
        _cluster = null;
    }
}
