namespace ClusterPortal.Server.Tests.Cli.BothBackEnds;

/// <summary>Every shared command, in the order in which they run on <see cref="TwinClusters"/>.</summary>
internal static class CommandRows
{
    private const string Verdict = @"^ ""verdict"": \{\n.*\n.*";

    /// <summary>Without the notes and warnings that only one side has.</summary>
    private const string Differences = "^([-+~ ]|Cluster real changed).*";

    private const string ButSimulation = "^(?!warning: The IPVS table of . is only simulated).+";

    /// <summary>A node and a portal report the steps of a take-over in different ways.</summary>
    private const string ButSteps = "^(The group |clusterportal: ).*";

    public static IReadOnlyList<CommandRow> All { get; } =
        [.. Healthy(), .. Mistakes(), .. Failover(), .. Changes(), .. Services(), .. Actions()];

    private static CommandRow Read(string line, int exitCode, string says) => new(line, exitCode, says) { OnlyReads = true };

    private static CommandRow[] Healthy() =>
    [
        Read("status --check", 0, @"^verdict Healthy.*\ncluster real, revision 1\n(node . online, agent \S+\n){3}"
            + @"group vip started on a, VIP 10.88.0.50\ngroup job started on a\nclients 10.88.0.50 reachable: .*\n"
            + @"risk job .*\n(note .*\n)*$"),
        Read("status --nagios", 0, "^CLUSTER OK: Healthy"),
        // A portal has the details of the other nodes too.
        Read("status --details", 0, @"\ndetails of a\n(.*\n)*lease DURATION left\n") with { Compared = @"^details of a\n(.+\n)+" },
        Read("status -o json", 0, "\"word\": \"healthy\"") with { Compared = Verdict },
        Read("status --json", 0, "\"grade\": \"good\"") with { Compared = Verdict },
        Read("get nodes", 0, "\nc online 1 "),
        Read("get groups -o json", 0, "\"state\": \"started\""),
        Read("get vips", 0, "\n10.88.0.50 a real\n"),
        Read("get topology", 0, "deadtimeMs: 4000"),
        Read("get readiness", 0, "^Readiness: "),
        Read("get diff 1", 0, "^Revision 1 created the cluster"),
        Read("preview --lose a", 0, "\nvip a b DURATION"),
        Read("export", 0, "^# ClusterPortal revision [0-9a-f]{12}"),
        Read("export --format json", 0, "\"deadtimeMs\": 4000"),
        Read("export --format keepalived", 0, "virtual_ipaddress"),
        Read("host-setup b --firewall ufw", 0, "ufw allow 694/udp"),
        new("report --file FOLDER/report.tar.gz", 0, "^FOLDER/report.tar.gz\n$"),
    ];

    private static CommandRow[] Mistakes() =>
    [
        new("report --file FOLDER/report.tar.gz", 1, "Choose a new file"),
        new("status --watch --check", 2, "--check needs a command that ends"),
        new("events --node x", 4, "There is no node \"x\". The cluster has: a, b, c."),
        new("events --follow --kind group-startet", 4, @"Did you mean group-started\?"),
        new("get diff 99", 6, "There is no revision 99. The newest is 1"),
        new("export --revision 99", 6, "There is no revision 99. The newest is 1"),
        new("connections x", 4, "There is no service \"x\""),
        new("preview --lose x", 4, "has no node \"x\""),
        new("host-setup x", 4, "There is no node or real server x"),
        new("rollback 99", 6, "There is no revision 99. The newest is 1"),
        new("rollback", 6, "The cluster has no earlier revision"),
        new("alerts test", 1, "the cluster has no recipient"),
        new("standby x", 4, "a, b, c"),
        new("move x b", 4, "vip, job"),
        new("drill --cut a,x", 4, "has no node \"x\". It has: a, b, c"),
        new("drill --cut a,a", 4, "names a twice"),
        new("drill", 2, "Name either links"),
        new("confirm-fenced x", 4, "has no node \"x\". It has: a, b, c"),
        new("confirm-fenced a", 7, "a is not off: its agent answers"),
    ];

    private static CommandRow[] Failover() =>
    [
        // On a busy machine, one of the clusters may have had an earlier move while it was formed.
        Read("get failovers", 0, @"\nTIME vip a b condition DURATION disk: exit status 1: the disk is full\n") with
        {
            Before = twins => twins.FailCheck(),
            Compared = @"\A.*\n.*",
        },
        Read("events --node a --kind condition-failed", 0, "^TIME warning a condition-failed .*the disk is full"),
        Read("status --check", 9, @"\nproblem warning: Condition disk of vip fails on a.*\nremedy Fix the failing condition on a"),
        Read("status --nagios", 1, "^CLUSTER WARNING: Degraded"),
        Read("status", 0, @"\nlast move TIME: vip from a to b \(condition\), downtime DURATION\n"),
        Read("status --check", 0, "^verdict Healthy") with { Before = twins => twins.RepairCheck() },
    ];

    private static CommandRow[] Changes() =>
    [
        new CommandRow("plan -f FOLDER/first.json --check", 0, "No changes") with { Compared = "^No changes.*" },
        new("edit --set /description=edited", 0, "/description"),
        Read("get diff 2", 0, @"^\+ /description: edited\n$"),
        // A node knows neither times nor authors.
        Read("get revisions -o yaml", 0, "number: 2") with { Compared = @"(number|changes): \d+" },
        new("rollback", 0, "/description"),
        new("add vip 10.88.0.51/24 --group vip --dry-run", 0, "10.88.0.51"),
        new("add check 8080 --group vip", 7, "10.88.0.50 stops"),
        new CommandRow("add node d=10.88.1.9 --role member --dry-run", 0, "/nodes/d") with { Compared = Differences },
        new CommandRow("add webhook https://hooks.example/x --dry-run", 0, "/alerts") with { Compared = Differences },
        new("add hook /bin/true --group job --dry-run", 0, "/groups/job/notify"),
        new("remove vip 10.88.0.99", 4, "10.88.0.50"),
        new("remove check disk --group vip --dry-run", 0, "/groups/vip/conditions"),
        new("remove node x", 4, "a, b, c"),
        new("remove webhook", 4, "webhook"),
        new("remove hook --group job", 4, "hook"),
    ];

    private static CommandRow[] Services() =>
    [
        new("plan -f FOLDER/balanced.json --check", 10, "/virtualServices/http"),
        new CommandRow("apply -f FOLDER/balanced.json", 0, "/virtualServices/http") with { Compared = Differences },
        Read("status", 0, "\nservice http on 10.88.0.50 port 80: 1 of 1 real servers up\n"),
        Read("get services", 0, "\nhttp 10.88.0.50 80 1 1 0\n"),
        Read("get real-servers", 0, "\nhttp 10.88.0.4:80 false up true"),
        new("preview --lose-server http/10.88.0.4", 4, "no real server .*It has: http/10.88.0.4:80"),
        new("connections http --client me", 4, "must be an IP address"),
        new("add service 81 --server 10.88.0.4 --dry-run", 0, "/virtualServices/tcp-81"),
        new("add server 10.88.0.3 --dry-run", 0, "10.88.0.3"),
        new("remove service http --dry-run", 0, "/virtualServices/http"),
        new("remove server 10.88.0.9", 4, "10.88.0.4"),
        new("drain 10.88.0.4", 7, "no real server is left"),
        new("undrain 10.88.0.4", 0, "10.88.0.4"),
        new("run-check", 0, "10.88.0.4:80"),
        new("self-test x", 4, "There is no virtual service \"x\". The cluster has: http"),
        new("stop vip", 0, "disabled"),
        Read("get vips", 0, "\n10.88.0.50 - real\n"),
        Read("connections http", 7, "No node runs the director of http"),
        new CommandRow("start vip", 0, "disabled") with { Compared = ButSimulation },
    ];

    private static CommandRow[] Actions() =>
    [
        new("maintenance c", 0, "maintenance"),
        new("end-maintenance c", 0, "maintenance"),
        new("standby b", 0, "standby"),
        new("standby a", 7, "10.88.0.50 stops"),
        new("online b", 0, "online"),
        new CommandRow("out-of-service c", 0, "c can be switched off") with { Compared = "^(?!The alerts of c are silenced).+" },
        new("in-service c", 0, "in-service c"),
        new("move job b", 0, "job"),
        new("release job", 0, "job"),
        new("restart job", 0, "job"),
        new("cleanup x", 4, "vip, job"),
        new("fence b", 7, "No fence device"),
        new("confirm-fenced b", 7, "b is not off: its agent answers"),
        new CommandRow("check-take-over", 1, "nothing to take over") with { Compared = ButSteps },
        new CommandRow("take-over", 1, "nothing to take over") with { Compared = ButSteps },
        new CommandRow("hand-back", 1, "nothing to hand back to") with { Compared = ButSteps },
    ];
}
