using ClusterPortal.Client.Model.Manual;

namespace ClusterPortal.Client.Tests;

/// <summary>What administrators ask, as questions and as keywords. If one fails, first give its answer a heading in their words.</summary>
public sealed class ManualQuestionTests
{
    [Theory]
    [InlineData("guides/floating-ip#which-node", "Which node has the VIP?", "which node is master")]
    [InlineData("guides/floating-ip#move", "Move it by hand", "move vip", "How do I move the floating IP manually?")]
    [InlineData("install#ports", "Which ports?", "Which ports do I need to open?")]
    [InlineData("everyday#drain", "Add a backend", "removing backends")]
    [InlineData("monitoring#", "Alerts to Slack or DingTalk", "slack", "email notifications")]
    [InlineData("install#", "Install on Rocky or Ubuntu", "How do I uninstall it?")]
    [InlineData("guides/floating-ip#faster", "Fail over within a second", "faster failover", "speed up failover")]
    [InlineData("guides/floating-ip#add-an-ipv6", "Add an IPv6 VIP", "ipv6")]
    [InlineData("guides/keepalived#replace", "Replace keepalived without a portal")]
    [InlineData("guides/floating-ip#failback", "Return the VIP to lb1 after its reboot", "vip failback")]
    [InlineData("guides/floating-ip#check-a-process", "Check a process instead of a URL", "process check")]
    [InlineData("guides/floating-ip#one-vip", "One VIP on each node of a pair", "two VIPs")]
    [InlineData("troubleshooting#why", "Why did the pair fail over last night?", "why did it move", "why failover")]
    [InlineData("load-balancing#can-real-servers", "Can real servers keep their own gateway (SNAT)?")]
    [InlineData("guides/lvs-nat#add-a-real-server", "snat")]
    [InlineData("everyday#", "sticky sessions", "change the weight of a backend", "Where is the config file?", "maintenance mode")]
    [InlineData("troubleshooting#", "both nodes have the VIP", "VIP keeps flapping")]
    [InlineData("platforms#", "Does it run in a container?", "in front of Kubernetes", "Does it run on VMware or OpenStack?")]
    [InlineData("troubleshooting#where", "logs", "Where are the logs?", "log file")]
    [InlineData("guides/floating-ip#run-a-script", "run a script after a failover")]
    [InlineData("guides/floating-ip#check-with", "check script")]
    [InlineData("guides/floating-ip#change", "change the priority")]
    [InlineData("load-balancing#", "client IP address", "idle timeout")]
    [InlineData("everyday#remove-a-node", "delete a node")]
    [InlineData("everyday#add-a-user", "How do I reset a password?")]
    [InlineData("changes#", "undo a change")]
    [InlineData("guides/backup#back-up", "backup the portal")]
    [InlineData("everyday#sorry-server", "sorry server", "How do I show a maintenance page?")]
    [InlineData("everyday#change-the-scheduler", "change the scheduler", "round robin")]
    [InlineData("everyday#limit", "connection limit", "limit the connections of a backend")]
    [InlineData("everyday#change-a-health", "change the health check URL", "health check interval")]
    [InlineData("everyday#add-a-second-port", "add a second port", "HTTPS health check")]
    [InlineData("everyday#add-a-udp", "UDP service")]
    [InlineData("everyday#remove-a-virtual", "delete a virtual service")]
    [InlineData("everyday#remove-a-vip", "remove a VIP")]
    [InlineData("everyday#change-a-nodes", "change the IP address of a node")]
    [InlineData("everyday#change-the-heartbeat", "heartbeat port")]
    [InlineData("guides/floating-ip#add-a-second-heartbeat", "second heartbeat path")]
    [InlineData("load-balancing#turn-on", "connection sync", "How do I verify connection sync?")]
    [InlineData("security#change-the-join", "change the join secret", "a colleague leaves")]
    [InlineData("guides/backup#restore-an-export", "restore an export", "restore the config without a portal")]
    [InlineData("guides/backup#replace", "replace a dead node")]
    [InlineData("everyday#send-a-host", "check Host header", "SNI")]
    [InlineData("everyday#who-changed", "who changed config")]
    [InlineData("everyday#give-read-only", "read-only user", "delete a user")]
    [InlineData("troubleshooting#where-are", "syslog")]
    [InlineData("troubleshooting#change-the-log", "log level")]
    public void The_search_puts_the_answer_first(string answer, params string[] questions) => Assert.All(questions, question =>
        Assert.StartsWith("manual/" + answer, ManualSearch.Find(question, "en")[0].Link, StringComparison.Ordinal));

    [Theory]
    [InlineData("回切")]
    [InlineData("手动切换 VIP")]
    [InlineData("双主")]
    public void A_Chinese_reader_finds_the_translated_task(string question) =>
        Assert.Equal("zh-Hans/guides/floating-ip", ManualSearch.Find(question, "zh-Hans")[0].Page.Address);
}
