namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>The HAProxy pair, and the things that can break on its standby while nobody looks.</summary>
internal static class NeglectedStandby
{
    public const int Owner = 1, Standby = 2;

    /// <summary>Each with the words that must announce it.</summary>
    public static IReadOnlyDictionary<string, (Action<TruthCluster> Cause, string Announcement)> Faults { get; } =
        new Dictionary<string, (Action<TruthCluster>, string)>
        {
            ["firewall"] = (c => c.Firewall(Standby), "on the standby lb2: its port 80 fails a test that lb1 passes"),
            ["NET_ADMIN"] = (c => RestartWithout(c, "net_admin"), "lb2: the agent lacks the capability CAP_NET_ADMIN"),
            ["NET_RAW"] = (c => RestartWithout(c, "net_raw"), "lb2: the agent lacks the capability CAP_NET_RAW"),
        };

    public static TruthCluster NewPair() => new(TruthSite.All.Single(site => site.Name == "init-ipv4"));

    public static void WaitUntilHealthy(TruthCluster pair)
    {
        pair.Until(() => pair.IsCalm() && pair.Owner == Owner, "the pair is not healthy");
        pair.Reader = Owner;
    }

    /// <returns>What the status says of it.</returns>
    public static string Suffer(TruthCluster pair, string fault)
    {
        var (cause, announcement) = Faults[fault];
        WaitUntilHealthy(pair);
        cause(pair);

        pair.Until(() => pair.Status().Contains(announcement), $"the status lacks \"{announcement}\"");
        var status = pair.Status();
        Assert.DoesNotContain(" Healthy", status);
        Assert.Equal([Owner], pair.Holders());
        return string.Join('\n', status.Split('\n').Where(line => line.Split(' ')[0] is "verdict" or "problem" or "remedy"));
    }

    private static void RestartWithout(TruthCluster pair, string capability)
    {
        pair.Kill(Standby);
        pair.Wrapper = _ => ["setpriv", $"--bounding-set=-{capability}", $"--inh-caps=-{capability}", "--"];
        pair.Start(Standby);
    }
}
