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
        new("edit --set /groups/vip/failback=on", "Return the VIP to its preferred node when that is back"),
        new("edit --set /nodes/lb2/priority=200", "Prefer lb2"),
        new("edit --set /timing/deadtimeMs=5000 --dry-run", "Plan to wait 5 s before a silent node counts as dead"),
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
        new("move vip lb2", "Fail the group vip over to lb2; \"get groups\" has the names"),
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
