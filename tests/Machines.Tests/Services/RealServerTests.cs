using Xunit.Abstractions;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>examples/lvs-dr-nfs.yaml: a director and two real servers that serve one NFS root.</summary>
public sealed class RealServerTests(ITestOutputHelper output) : IDisposable
{
    private readonly ExampleCluster _cluster = new(ExampleCluster.Example("lvs-dr-nfs"), output, others: [("nfs", "192.0.2.30")]);

    [RootFact]
    public void A_real_server_in_standby_leaves_the_other_serving() => Suffer(Fault.Standby);

    [RootFact]
    public void Every_fault_of_a_real_server_leaves_the_other_serving() => Suffer(Enum.GetValues<Fault>());

    private void Suffer(params Fault[] faults)
    {
        _cluster.Prepare(node => node switch { "nfs" => WebServers.Nfs, "lb1" => "", _ => WebServers.DirectRouting });
        _cluster.Start();
        using var client = new Client(_cluster.ClientNetwork, () => Client.Get(WebServers.Vip, "/node") ?? "failed");
        _cluster.Lab.Until(BothServe, "the real servers do not share the requests");
        foreach (var fault in faults)
        {
            client.Restart();
            _cluster.Cause(fault, "web1");
            if (fault == Fault.HungAgent)
            {
                // Apache still answers, so the director goes on using it.
                _cluster.Lab.Until(() => _cluster.Report("lb1")?.Membership.ViewMembers.Count == 2, "web1 is not missed");
                _cluster.Lab.Until(BothServe, "a healthy web server was taken out");
            }
            else
                _cluster.Lab.Until(() => client.Steady == "web2", $"web2 does not get every request ({fault})");
            _cluster.AssertOneOwner(WebServers.Vip);
            _cluster.Say($"{fault}: {client.Answers.Count(a => a == "failed")} of {client.Answers.Count} requests failed");

            _cluster.Repair(fault, "web1");
            _cluster.WaitUntilWhole();
            client.Restart();
            _cluster.Lab.Until(BothServe, $"web1 does not serve again ({fault})");
        }

        bool BothServe() => client.Answers is { Count: >= 20 } answers && answers.TakeLast(20).ToHashSet().SetEquals(["web1", "web2"]);
    }

    public void Dispose() => _cluster.Dispose();
}
