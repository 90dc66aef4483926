using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.Pauses;

/// <summary>
/// Agents of the previous release beside today's. In a pause, the service must never run twice.
/// <c>./portal test</c> builds the old agent from the repository's history.
/// </summary>
[Trait("Suite", "soak")]
[Trait("Proves", "safety")]
public sealed class MixedPauseTests : IDisposable
{
    /// <summary>The first host coordinates.</summary>
    private const int Owner = 2;

    private readonly PauseLab _lab = new(hosts: 3);

    [RootFact]
    public void A_new_owner_among_old_nodes_is_safe_in_pauses() => SufferPauses(oldHosts: [1, 3]);

    [RootFact]
    public void An_old_owner_among_new_nodes_is_safe_in_pauses() => SufferPauses(oldHosts: [Owner]);

    [RootFact]
    public void Old_nodes_replace_a_holding_owner_only_after_its_fencing()
    {
        Start(oldHosts: [1, 3]);

        IsolateOwnerUntilFencingFails();
        Assert.Equal($"start {Owner}", _lab.Service.Journal[^1]);
        AllowFencing();
    }

    [RootFact]
    public void New_nodes_replace_an_old_owner_only_after_its_fencing()
    {
        Start(oldHosts: [Owner]);

        IsolateOwnerUntilFencingFails();
        AllowFencing();
    }

    public void Dispose() => _lab.Dispose();

    private void SufferPauses(int[] oldHosts)
    {
        Start(oldHosts);

        Suffer(network =>
        {
            IsolateOwnerUntilFencingFails();
            network.Rejoin(Owner);
        });
        Suffer(network => network.Silence(seconds: 5));
        Suffer(network => network.RebootSwitch(darkSeconds: 4, silentSeconds: 4));
        Suffer(network => network.SilenceWithLatecomer(seconds: 3, latecomer: Owner, lateSeconds: 2));
    }

    private void Start(int[] oldHosts)
    {
        var old = Environment.GetEnvironmentVariable("CLUSTERPORTAL_PREVIOUS_AGENT");
        Assert.True(old is not null, "Run this with ./portal test NAME.");
        string[] runOldInstead = ["sh", "-c", $"shift {AgentProgram.Command.Count}; exec \"$0\" \"$@\"", old];
        var usual = _lab.Wrapper;
        _lab.Wrapper = host => oldHosts.Contains(host) ? [.. usual(host), .. runOldInstead] : usual(host);
        _lab.StartService();
        Assert.Equal(oldHosts, _lab.Network.Hosts.Where(host => _lab.Report(host).AgentVersion == PreviousRelease.Number));
        _lab.MoveTo(Owner);
        // From here on, the lab's disposal fails if two hosts ever answer for the VIP.
        _lab.WaitForOwner(Owner);
    }

    private void Suffer(Action<TestNetwork> pause)
    {
        _lab.MoveTo(Owner);
        _lab.Suffer(pause);
        AssertNeverRanTwice();
    }

    private void IsolateOwnerUntilFencingFails()
    {
        var starts = _lab.Service.Starts;
        var requests = _lab.Power.Requests.Count;
        _lab.Network.Isolate(Owner);
        _lab.Until(() => _lab.Power.Requests.Count > requests + _lab.Power.Device.Attempts, "the fencing is not tried again");
        Assert.Equal(starts, _lab.Service.Starts);
    }

    private void AllowFencing()
    {
        _lab.Power.Allow(Owner);
        _lab.Until(() => _lab.Client.Host != Owner, "nobody takes over from the fenced owner");
        AssertNeverRanTwice();
    }

    private void AssertNeverRanTwice()
    {
        var journal = string.Join('\n', _lab.Service.Journal);
        Assert.False(journal.Contains("beside", StringComparison.Ordinal), $"{journal}\n{_lab.Logs()}");
    }
}
