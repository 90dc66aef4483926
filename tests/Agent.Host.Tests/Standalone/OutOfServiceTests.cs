using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>A pair without a portal whose directors are also its real servers, patched with the agent's commands.</summary>
public sealed class OutOfServiceTests : IDisposable
{
    private const string Services = """
        virtualServices:
        - name: web
          group: vip
          address: 10.88.0.50
          port: 80
          check: { type: connect, intervalMs: 200 }
          realServers: [{ address: 10.88.0.1 }, { address: 10.88.0.2 }]
        - name: admin
          group: vip
          address: 10.88.0.50
          port: 81
          check: { type: "on" }
          realServers: [{ address: 10.88.0.1, drain: true }, { address: 10.88.0.3 }]
        """;

    private ServingPair Pair { get; } = new(ipv6: false);

    public void Dispose() => Pair.Dispose();

    [RootFact]
    public void A_director_that_is_a_real_server_leaves_reboots_and_is_returned_from_the_other_node()
    {
        FormDirectors();
        var before = Topology();

        var output = Pair.Command(1, "out-of-service");
        Assert.Matches("(?s)moves from a to b.*a can be switched off", output);
        Assert.Matches("vip +started +b", Pair.Command(1, "get groups"));
        Assert.Contains("a can be switched off", Pair.Command(2, "out-of-service a"));
        Assert.Contains("Run: clusterportal in-service a", Pair.Command(2, "status"));
        Assert.Contains("VIP 10.88.0.50 stops", Pair.Command(2, "out-of-service b", exitCode: 7));

        Pair.Kill(1);
        Pair.Start(1);
        Pair.WaitForStatus(1, "2 of 2 votes");
        Pair.WaitForStatus(2, "2 of 2 votes");
        Assert.Matches("a +out-of-service", Pair.Command(1, "get nodes"));

        Assert.Contains("admin/10.88.0.1:81 stays drained", Pair.Command(2, "in-service a"));
        Assert.Equal(before, Topology());
        Assert.Contains("in-service a: done", Pair.Command(1, "in-service"));
        Assert.Contains("b still gets connections as a real server of web", Pair.Command(2, "standby"));
    }

    [RootFact]
    [Trait("Suite", "extended")]
    public void The_agent_takes_the_later_steps_of_an_out_of_service_whose_command_is_killed()
    {
        FormDirectors();
        var output = Pair.PathOf("output");

        Pair.Run(1, $"{string.Join(' ', AgentProgram.Command)} out-of-service --state-dir {Pair.StateOf(1)} >{output} 2>&1 </dev/null & "
            + $"timeout 100 sh -c 'until grep -qs undoes {output}; do sleep 0.02; done'; kill -KILL $! || true");

        Pair.Until(() => Pair.Report(2).Groups[0].State == GroupState.Started, "the VIP stays on the drained node");
        Assert.Matches("a +out-of-service", Pair.Command(1, "get nodes"));
    }

    [RootFact]
    public void Neither_a_written_file_nor_an_export_ends_the_work_unless_it_says_so()
    {
        FormDirectors();
        Pair.Command(1, "undrain admin 10.88.0.1:81 --no-wait");
        var exported = Topology();
        var written = exported.Split('\n', 2)[1];
        Pair.Command(1, "out-of-service b --no-wait");
        Pair.Command(1, "drain admin 10.88.0.3:81 --no-wait");
        var busy = Topology();

        Assert.Contains(" unchanged: ", Run("apply --allow none", exported));
        Assert.Contains("b stays out of service", Run("plan --check", written));
        Run("apply --allow none", written + "description: edited");
        Run("apply --allow none", exported);
        Assert.Equal(busy, Topology());

        Run("apply --no-wait", written.Replace("- name: b\n", "- name: b\n  standby: false\n"));
        Assert.DoesNotContain("outOfService", Topology());
        Run("apply --no-wait", Topology().Replace("drain: true", ""));
        Assert.Equal(exported, Topology());
    }

    private string Run(string command, string file)
    {
        File.WriteAllText(Pair.PathOf("file.yaml"), file);
        return Pair.Command(1, $"{command} -f {Pair.PathOf("file.yaml")}");
    }

    private void FormDirectors()
    {
        var named = Pair.Wrapper;
        Pair.Wrapper = host => ["env", "CLUSTERPORTAL_SIMULATE_IPVS=1", .. named(host)];
        Pair.Form();
        File.WriteAllText(Pair.PathOf("edit.yaml"), Pair.Command(1, "export") + Services);
        Pair.Command(1, $"apply -f {Pair.PathOf("edit.yaml")} --no-wait");
        Pair.Command(1, """edit --add '/groups/vip/resources={"kind": "director", "name": "lvs"}'""");
    }

    private string Topology() => Pair.Command(1, "export");
}
