namespace ClusterPortal.Agent.Host.Tests.Pauses;

internal static class PauseAssertions
{
    /// <summary>No restart, move, reset or fencing. How long the client waits is for <c>./portal bench pauses</c> to say.</summary>
    public static void AssertHarmless(this PauseLab lab, Action<TestNetwork> pause)
    {
        var cost = lab.Suffer(pause);
        Assert.True(cost.IsOnlyTime, $"{cost}\n{lab.Logs()}");
        Assert.True(lab.Power.Requests.Count == 0, $"{string.Join(", ", lab.Power.Requests)}\n{lab.Logs()}");
    }
}
