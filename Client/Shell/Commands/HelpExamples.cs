using System.CommandLine.Parsing;

namespace ClusterPortal.Client.Shell.Commands;

/// <summary>The examples that end a command's <c>--help</c>.</summary>
internal static class HelpExamples
{
    public static IReadOnlyList<Example> All { get; } =
    [
        new("status", "Is all well, and where is each VIP?"),
        new("status --check", "For a script: exit with 9 unless the cluster is healthy"),
        new("get groups", "The names of the groups, and where they run"),
        new("get failovers", "When and why a VIP moved, and the downtime"),
        new("get diff 3", "What revision 3 changed"),
        new("events --severity warning --limit 50", "What went wrong lately"),
        new("events --follow", "Watch a failover as it happens"),
        new("connections http --client 198.51.100.7", "Which real server this client is on"),
        new("add vip 192.0.2.101/24", "A second VIP that moves with the first"),
        new("add vip 203.0.113.100/24 --interface eth1 --new-group dmz", "A VIP that moves on its own"),
        new("add check http://127.0.0.1/health", "The VIP leaves a node whose web server does not answer"),
        new("add check haproxy.service", "The same while a systemd unit is not active"),
        new("add check /usr/local/bin/ready", "The same while your script fails"),
        new("add check /health --service http --interval 2s", "How the directors check a service's real servers"),
        new("add service 443 --server 192.0.2.21 --server 192.0.2.22", "Balance another port of the VIP"),
        new("add service 192.0.2.100:53/udp --server web1 --check dns", "Balance DNS"),
        new("add service nginx.service --stateless", "Run a unit only where the VIP is"),
        new("add server 192.0.2.23", "Another real server"),
        new("add server web3=198.51.100.23:8080 --service http", "With a name, and with NAT on another port"),
        new("add server web1 --weight 3", "Give a real server three times the clients"),
        new("add node lb3=192.0.2.13", "Another node that may hold the VIPs"),
        new("add node arbiter=192.0.2.30 --role witness", "A third vote against split-brain"),
        new("add webhook https://hooks.example.org/T000/XXXX", "Send alerts to a chat"),
        new("add hook /usr/local/bin/got-vip --on start", "Run a script on the node that gets the VIP"),
        new("remove vip 192.0.2.101", "Its clients lose service"),
        new("remove check haproxy", "By its name, or by what it checks"),
        new("remove service 443", "By its port, name or unit"),
        new("remove server 192.0.2.22", "Its connections may end first"),
        new("remove node lb3", "Its groups move away"),
        new("remove node lb3 --accept-split-risk", "If two nodes remain: let each take over without the other's vote"),
        new("remove webhook hooks.example.org", "By its host"),
        new("remove hook /usr/local/bin/got-vip", "By its program"),
        new("edit", "Change anything in your editor, then see the plan"),
        new("edit --set /groups/vip/failback=on", "Return the VIP to its preferred node when that is back"),
        new("edit --set /nodes/lb2/priority=200", "Prefer lb2"),
        new("edit --set /timing/deadtimeMs=5000 --dry-run", "Plan to wait 5 s before a silent node counts as dead"),
        new("edit --set /timing/deadtimeMs=1000 --set /timing/keepaliveMs=200 --set /timing/warntimeMs=500", "Fail over within 1 s"),
        new("edit --set /virtualServices/http/persistence/timeoutSeconds=600", "Keep each client on one real server"),
        new("edit --add /alerts/mail=ops@example.org", "Have the portal send alerts by mail"),
        new("edit --set '/alerts/command=[/usr/local/bin/page-me]'", "Run a program for each alert: it gets $CLUSTERPORTAL_MESSAGE"),
        new("edit --set /virtualServices/http/scheduler=rr", "Balance by round robin"),
        new("edit --set /virtualServices/http/realServers/web1/weight=5", "Give a real server more clients"),
        new("export", "Print the configuration; redirect it to a file as a backup"),
        new("export --format keepalived", "The same as keepalived.conf"),
        new("validate -f cluster.yaml", "Check a file for errors"),
        new("plan -f cluster.yaml", "What would this file change?"),
        new("apply -f cluster.yaml", "Apply an export that you have edited"),
        new("apply -f cluster.yaml --allow none", "For a script: refuse if anything would stop, restart or move"),
        new("rollback", "Undo the last change"),
        new("rollback 3 --dry-run", "What would a return to revision 3 do?"),
        new("move vip lb2", "Move the group vip to lb2, and pin it there until \"release\""),
        new("release vip", "Let the cluster place the group again"),
        new("out-of-service lb1", "Before you patch or reboot lb1"),
        new("out-of-service 192.0.2.21", "Drain a real server in all its services"),
        new("in-service lb1", "After the patch"),
        new("maintenance lb1", "Work on lb1's services without a failover"),
        new("drain http web1", "Send web1 no new connections of the service http"),
        new("undrain http web1", "Send it connections again"),
        new("stop vip", "Take the group vip down"),
        new("start vip", "Bring it up again"),
        new("restart vip", "Restart the group vip on its node"),
        new("cleanup vip", "Try again after you have fixed a failed resource"),
        new("preview --lose lb1", "What if lb1 loses power?"),
        new("init --vip 192.0.2.100/24 --peer lb2=192.0.2.12", "A VIP for this node and lb2"),
        new("init --vip 192.0.2.100/24 --peer lb2 --port 80 --server web1 --server web2", "An LVS pair, with names that resolve"),
        new("init --vip 192.0.2.100/24", "A first node alone; others join later"),
        new("host-setup", "What this node's firewall needs"),
        new("host-setup web1 --firewall ufw", "What to run on the real server web1"),
        new("join --add < join-secret", "Add this host as a node that init did not name"),
        new("join < join-secret", "With a copy of the file that init has named"),
        new("login https://portal.example:5443 --token-file token.txt", "With an API token from the dashboard"),
        new("alerts silence --minutes 30", "Send no alerts for half an hour"),
        new("alerts test", "Send a test alert to every recipient"),
    ];

    public static IReadOnlyList<Example> Of(CommandResult command)
    {
        var path = PathOf(command);
        return [.. All.Where(example => path.Length > 0 && $" {example.Arguments} ".StartsWith(path + " ", StringComparison.Ordinal))];
    }

    private static string PathOf(CommandResult command) =>
        command.Parent is CommandResult parent ? $"{PathOf(parent)} {command.Command.Name}" : "";

    internal sealed record Example(string Arguments, string Purpose)
    {
        public string Line => "clusterportal " + Arguments;
    }
}
