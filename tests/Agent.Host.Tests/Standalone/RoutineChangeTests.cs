using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>Ordinary changes and mistakes in a cluster without a portal, as its client feels them.</summary>
public sealed class RoutineChangeTests : IDisposable
{
    private ServingPair Pair { get; } = new(ipv6: false);

    public void Dispose() => Pair.Dispose();

    [RootFact]
    public void A_mistyped_condition_is_refused_and_a_correct_one_needs_no_allowance()
    {
        Assert.Contains("check fails here (connection refused)",
            Pair.Command(1, "init --node a --vip 10.88.0.50 --peer b=10.88.0.2 --check tcp://127.0.0.1:8080 --allow none", exitCode: 7));
        Pair.Form();

        Assert.Matches("(?s)On a, b, the condition check fails.*--allow stop.*VIP 10.88.0.50 stops",
            Apply(2, WithCondition("kind: tcp, port: 8080"), exitCode: 7));
        Assert.Contains("VIP 10.88.0.50 stops", Apply(1, WithCondition("kind: process, process: hapoxy"), exitCode: 7));
        var script = WithCondition($"kind: script, command: [sh, -c, 'touch {Pair.PathOf("ran")}; false']");
        Assert.Contains("have not run yet", Apply(1, script, "--dry-run"));
        Assert.False(File.Exists(Pair.PathOf("ran")));
        Assert.Contains("VIP 10.88.0.50 stops", Apply(1, script, exitCode: 7));
        Assert.Contains("moves from a to b", Apply(1, WithCondition("kind: tcp, port: 8080, nodes: [a]"), "--allow none", exitCode: 7));
        Assert.Contains("service goes on", Apply(2, WithCondition("kind: tcp, port: 80, fall: 3"), "--allow none"));

        Assert.Equal(1, Pair.Session(requests: 1));
        Assert.Empty(Pair.Events(1, EventKind.GroupStopping));
    }

    [RootFact]
    public void A_change_that_ends_service_unannounced_is_rolled_back()
    {
        Pair.Form();
        var broken = Export(1).Replace("  resources:\n",
            "  resources:\n  - { kind: command, name: app, start: [/bin/false], stop: [/bin/true], monitor: [/bin/false] }\n");

        Assert.Contains("Revision 3 has rolled the change back, and service has returned", Apply(2, broken, exitCode: 1));
        Assert.NotEqual(0, Pair.Session(requests: 1));
        Assert.DoesNotContain("app", Export(1).Split('\n', 2)[1]);
        Assert.Matches("(?s)restores revision 1, because.*unchanged: revision 3", Pair.Command(1, "rollback"));
    }

    [RootFact]
    public void The_second_standby_is_refused_and_every_reader_sees_the_outage()
    {
        Pair.Form();
        WaitForVerdict(2, "Healthy");
        Pair.Command(2, "status --check");
        Assert.StartsWith("CLUSTER OK: Healthy", Pair.Command(2, "status --nagios"));
        Assert.StartsWith("CLUSTER UNKNOWN: --nagios has", Pair.Command(2, "status --nagios --json", exitCode: 3));
        Assert.StartsWith("CLUSTER UNKNOWN: Unrecognized", Pair.Command(2, "status --nagios --bogus", exitCode: 3));
        Assert.Contains("standby a: done", Pair.Command(2, "standby a --allow interruption"));
        Assert.Contains("VIP 10.88.0.50 stops", Pair.Command(2, "standby", exitCode: 7));
        Assert.Equal(2, Pair.Session(requests: 1));

        Assert.Contains("warning: VIP 10.88.0.50 stops", Pair.Command(2, "standby --allow stop"));
        WaitForVerdict(1, "A VIP is down");
        foreach (var flags in (string[])["", "--json", "-o json", "-o yaml"])
            Assert.Contains(ProblemCode.GroupDown, Pair.Command(1, $"status --check {flags}", exitCode: 9));
        Assert.StartsWith("CLUSTER CRITICAL: A VIP is down", Pair.Command(1, "status --nagios", exitCode: 2));
        Pair.Command(2, "online a");
        Pair.WaitForServer(1);
    }

    [RootFact]
    public void The_plugin_reports_a_missing_agent_as_unknown() =>
        Assert.StartsWith("CLUSTER UNKNOWN: ", Pair.Command(1, "status --nagios", exitCode: 3));

    [RootFact]
    public void An_older_export_does_not_undo_the_edit_of_a_colleague()
    {
        Pair.Form();
        var exported = Export(1);
        Apply(1, exported + "description: first", "--allow none");
        Apply(1, exported + "description: second", "--allow none"); // the same file's own change
        Apply(2, Export(2).Replace("- name: b\n", "- name: b\n  standby: true\n"));

        Assert.Matches("(?s)would undo.*/nodes/b/standby", Apply(1, exported + "description: third", exitCode: 7));
        Assert.Contains("standby: true", Export(1));
        Assert.Contains("would undo", Apply(1, exported + "description: third", "--allow stop"));

        File.WriteAllText(Pair.PathOf("mine"), Export(1).Replace("third", "mine"));
        File.WriteAllText(Pair.PathOf("theirs"), Export(1).Replace("third", "theirs"));
        Pair.Command(1, $"apply -f - --allow none < {Pair.PathOf("mine")}");
        Assert.Contains("would undo", Pair.Command(1, $"apply -f - --allow none < {Pair.PathOf("theirs")}", exitCode: 7));
    }

    [RootFact]
    public void An_export_with_a_revision_number_is_restored_unless_it_was_edited()
    {
        Pair.Form();
        var exported = Export(1);
        var held = Pair.Report(1);
        var numbered = $"# ClusterPortal revision {held.RevisionNumber}-{held.RevisionHash[..12]}.\n{exported.Split('\n', 2)[1]}";
        Pair.Command(2, "edit --set /description=theirs");

        Assert.Contains("would undo", Apply(1, numbered + "description: mine", "--allow none", exitCode: 7));
        Assert.Contains("unchanged export", Apply(1, numbered, "--allow none"));
        Assert.Equal(exported, Export(2));
    }

    [RootFact]
    public void A_plan_warns_of_a_VIP_on_the_wrong_interface_and_of_two_paths_on_one_socket()
    {
        Pair.Form();
        Assert.Matches("eth1 has no address in the network .*, while eth0 has one", PlanVipOn("eth1"));
        Assert.DoesNotContain("has no address", PlanVipOn("eth0"));
        Assert.Contains("a has 10.88.0.1 and port 694 on several paths", PlanPathOn(694));
        Assert.DoesNotContain("several paths", PlanPathOn(695));

        string PlanVipOn(string link) => Pair.Command(1, $"edit --dry-run --set /groups/vip/resources/vip1/interface={link}");

        string PlanPathOn(int port) => Pair.Command(1, "edit --dry-run "
            + $$"""--add '/paths={"name": "more", "kind": "unicast", "port": {{port}}}' """
            + """--add '/nodes/a/addresses={"path": "more", "address": "10.88.0.1"}' """
            + """--add '/nodes/b/addresses={"path": "more", "address": "10.88.1.2"}'""");
    }

    [RootFact]
    public void Rollback_undoes_the_last_edit_also_on_a_node_that_missed_two()
    {
        Pair.Form();
        Pair.Kill(2);
        Apply(1, Export(1) + "description: first", "--without b");
        Apply(1, Export(1).Replace("first", "second"), "--without b");
        Pair.Start(2);
        Pair.Until(() => Export(2).Contains("second"), "b does not fetch the revision");
        Pair.WaitForStatus(2, "a up");

        Pair.Command(2, "rollback");
        Assert.Contains("description: first", Export(1));
    }

    [RootFact]
    public void One_apply_changes_the_address_of_an_absent_node_or_of_one_that_has_both()
    {
        Pair.Init(1, peer: "10.88.0.22");
        Pair.Start(1);
        Pair.WaitForStatus(1, "b DOWN");
        Assert.Contains("Run join there", Apply(1, Export(1).Replace("10.88.0.22", "10.88.0.2"), "--without b"));
        Pair.Join(2);
        Pair.WaitForServer(1);

        foreach (var host in (int[])[2, 1])
        {
            var moved = Export(1).Replace($"10.88.0.{host}\n", $"10.88.0.3{host}\n");
            Assert.Contains("does not have its new address", Apply(1, moved, exitCode: 7));
            Pair.Run(host, $"ip address add 10.88.0.3{host}/24 dev eth0");
            Assert.Contains("service goes on", Apply(1, moved, "--allow none"));
        }

        Pair.Run(2, "nft 'add table ip wall; add chain ip wall in { type filter hook input priority 0; }; "
            + "add rule ip wall in udp dport 695 drop'");
        Pair.Command(1, """edit --add '/paths={"name": "new", "kind": "broadcast", "interface": "eth0", "port": 695}' --no-wait""");
        Assert.Contains("only on lan",
            Pair.Command(1, "edit --remove /paths/lan --remove /nodes/a/addresses --remove /nodes/b/addresses", exitCode: 7));
        Assert.Contains("a up", Pair.Command(2, "status --details"));
        Assert.Equal(1, Pair.Session(requests: 1));
        Assert.Empty(Pair.Events(2, EventKind.GroupStarted));
    }

    [RootFact]
    public void The_verbs_of_the_portals_command_line_work_on_a_node()
    {
        Pair.Form();
        Assert.Contains("maintenance b: done", Pair.Command(1, "maintenance b"));
        Assert.Contains("Run: clusterportal end-maintenance b", Pair.Command(1, "status"));
        Pair.Command(2, "end-maintenance");
        Assert.Contains("moves from a to b", Pair.Command(1, "move vip b --dry-run"));
        Assert.Equal(1, Pair.Session(requests: 1));
        Assert.Contains("restart vip: done", Pair.Command(2, "restart vip"));
        Assert.Equal(2, Pair.Command(2, "events --node a --kind group-started").Trim().Split('\n').Length);
        Pair.Command(1, "move vip b --allow interruption");
        Pair.WaitForServer(2);
        Assert.Contains("release vip: done", Pair.Command(1, "release vip"));
        Assert.DoesNotContain("pinned", Pair.Command(1, "status"));

        File.WriteAllText(Pair.PathOf("now.yaml"), Export(1));
        Pair.Command(1, $"plan --check -f {Pair.PathOf("now.yaml")}");
        Assert.Contains("--allow stop", Pair.Command(1, "edit --set /groups/vip/disabled=true", exitCode: 7));
        File.WriteAllText(Pair.PathOf("now.json"), Pair.Command(1, "export --format json"));
        Pair.Command(1, "stop vip");
        Assert.Contains("vip stays stopped", Pair.Command(1, $"apply -f {Pair.PathOf("now.json")}"));
        Pair.Until(() => !Pair.Holds(1) && !Pair.Holds(2), "the VIP stays");
        File.AppendAllText(Pair.PathOf("now.yaml"), "description: edited");
        Assert.Contains("\"impacts\"", Pair.Command(1, $"plan --check -o json -f {Pair.PathOf("now.yaml")}", exitCode: 10));
        Pair.Command(2, "start vip");
        Pair.Until(() => Pair.Session(requests: 1, timeoutMs: 200) > 0, "the VIP does not return");
        Pair.Command(1, "remove vip 10.88.0.50 --yes");
        Pair.Until(() => !Pair.Holds(1) && !Pair.Holds(2), "the removed VIP stays");
    }

    [RootFact]
    public void A_node_lists_previews_validates_and_runs_checks()
    {
        Pair.Form();
        Assert.Matches("vip +started +a", Pair.Command(2, "get groups"));
        Assert.Contains("10.88.0.50", Pair.Command(2, "get topology -o json"));
        Assert.Contains("single failures simulated", Pair.Command(2, "get readiness"));
        Assert.Matches("vip +a +b", Pair.Command(2, "preview --lose a"));
        Assert.Contains("has no node", Pair.Command(2, "preview --lose z", exitCode: 4));
        Assert.Contains("warning: /groups/vip/conditions/web: ",
            Pair.Command(1, """edit --dry-run --add '/groups/vip/conditions={"name": "web", "kind": "tcp", "port": 81}'"""));

        File.WriteAllText(Pair.PathOf("secret"), "hunter2");
        Apply(1, Export(1) + """
            virtualServices:
            - name: web
              address: 10.88.0.60
              port: 80
              check: { type: connect, timeoutMs: 9000 }
              realServers:
              - { address: 10.88.0.3 }
              - { address: 10.88.0.99, check: { login: probe, password: { fromFile: secret }, timeoutMs: 9000 } }
            """, "--no-wait --allow stop");
        var validate = $"{string.Join(' ', AgentProgram.Command)} validate -f";
        Assert.Contains("is valid", Pair.Run(1, $"{validate} {Pair.PathOf("edit.yaml")}"));
        Assert.EndsWith("exit 4", Pair.Run(1, $"{validate} {Pair.PathOf("secret")} 2>&1 || echo exit $?").TrimEnd());
        Assert.Matches("(?s)10.88.0.3:80 is up.*10.88.0.99:80 is down", Pair.Command(1, "run-check web --node b", exitCode: 1));
        Assert.Contains("No node runs the director of web", Pair.Command(1, "connections web", exitCode: 7));
        Assert.Contains("must be an IP address", Pair.Command(1, "connections web --client me", exitCode: 4));
    }

    private void WaitForVerdict(int host, string title) =>
        Pair.Until(() => Pair.Command(host, "status").StartsWith($"verdict     {title}", StringComparison.Ordinal), $"it is not {title}");

    private string Export(int host) => Pair.Command(host, "export");

    private string WithCondition(string fields) =>
        Export(1).Replace("  resources:\n", $"  conditions: [{{ name: check, {fields} }}]\n  resources:\n");

    private string Apply(int host, string topology, string flags = "", int exitCode = 0)
    {
        File.WriteAllText(Pair.PathOf("edit.yaml"), topology);
        return Pair.Command(host, $"apply -f {Pair.PathOf("edit.yaml")} {flags}", exitCode);
    }
}
