using System.Diagnostics;

namespace ClusterPortal.Server.Tests;

public static class Eventually
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public static async Task TrueAsync(Func<Task<bool>> condition, string what)
    {
        ArgumentNullException.ThrowIfNull(condition);
        for (var waiting = Stopwatch.StartNew(); !await condition(); await Task.Delay(50))
            Assert.True(waiting.Elapsed < Patience, $"after {Patience.TotalSeconds} s it is not so that {what}");
    }
}
