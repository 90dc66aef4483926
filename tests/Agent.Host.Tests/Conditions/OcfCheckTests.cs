namespace ClusterPortal.Agent.Host.Tests.Conditions;

/// <summary>How long <c>ocf-check</c> may take is up to the condition that runs it.</summary>
[Trait("Suite", "soak")]
public sealed class OcfCheckTests : IDisposable
{
    private const string Ping = "ocf-check pacemaker:ping use_fping=0 timeout=2 host_list=10.88.0.2";

    private readonly AgentCluster _hosts = new(hosts: 2);

    public OcfCheckTests() => Directory.CreateDirectory(_hosts.StateOf(1));

    [RootFact]
    public void A_slow_measurement_passes() =>
        Assert.Contains("reports 1", _hosts.Command(1, Ping + " attempts=23"), StringComparison.Ordinal);

    [RootFact]
    public void The_signal_of_a_timeout_ends_the_OCF_agent_too()
    {
        var check = _hosts.Run(1,
            $"{string.Join(' ', AgentProgram.Command)} {Ping} attempts=60 --state-dir {_hosts.StateOf(1)} >/dev/null 2>&1 & echo $!");
        Wait.Until(Pings);
        _hosts.Run(1, "kill " + check);
        Wait.Until(() => !Pings(), () => "ping still runs", TimeSpan.FromSeconds(10));

        bool Pings() => _hosts.Run(1, "pgrep --ns $$ --nslist net --full 'ping .*-c 6[0]' || true").Length > 0;
    }

    public void Dispose() => _hosts.Dispose();
}
