using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;
using static ClusterPortal.Machines.Tests.GuestCluster;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>The cluster that a page of docs/guides sets up, in a lab of <c>build/guide</c> with the packages in out/packages.</summary>
internal sealed class GuideCluster(string page, ITestOutputHelper output) : ServiceCluster(output)
{
    private const string Creation = "Create the cluster", Failover = "Rehearse a failover";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);
    private static readonly string? KeptLab = Environment.GetEnvironmentVariable("PORTAL_LAB");
    private static readonly PortalScript Runner = new() { Script = "build/guide" };

    private readonly string _lab = KeptLab ?? $"faults-{page}";

    public override string ClientNetwork => Runner.Must("network", _lab, "client");

    public override string Switches => Path.Combine(Folder, "network");

    public override string BeaconAddress => "10.77.2.1";

    protected override string VipSwitch => "192.0.2";

    private string Folder => Path.Combine(MachineLab.Cache, "clusterportal-guides/labs", _lab);

    /// <summary>In the order of the page's list.</summary>
    private List<string> Hosts { get; } =
        [.. File.ReadLines(PathOf(page)).SkipWhile(l => l != "<!-- lab").Skip(1).TakeWhile(l => l != "-->").Select(l => l.Split(' ')[0])];

    /// <summary>Follows the guide up to its own failover test.</summary>
    /// <param name="addInstruments">For the test's instruments. A setting or a repair belongs in the guide.</param>
    /// <param name="before">The heading at which they are added.</param>
    public void Start(Action? addInstruments = null, string before = Creation)
    {
        if (KeptLab is null || Try("client", "true") is null)
        {
            Follow("--control-network", "--until", addInstruments is null ? Failover : before);
            if (addInstruments is not null)
            {
                addInstruments();
                Follow("--from", before, "--until", Failover);
            }
        }

        // A reader is slower than the runner, so the edited files have reached the disk before the first power cut.
        Hosts.ForEach(host => Run(host, "sync --file-system /"));
        Topology = CanonicalJson.Read(Yaml.ToJson(Run(Hosts[0], $"{Unit} export")));
        WaitUntilWhole();
    }

    public void Apply(string node, ClusterTopology topology, string options = "") =>
        Insist(node, $"{Unit} apply --allow stop {options} -f - <<'END'\n{CanonicalJson.Write(topology)}\nEND");

    /// <summary>The file behind /dev/sdb. Change it only while the guest is off.</summary>
    public string DiskOf(string node) => Path.Combine(Folder, "hosts", node, "sdb");

    /// <summary>The switch drops what the node's eth0 exchanges on this TCP port, at most until the node loses its power.</summary>
    public void Block(string node, int port)
    {
        var rules = from side in (string[])["iif", "oif"]
                    from end in (string[])["sport", "dport"]
                    select $"add rule bridge {node} cut {side} {node}-0 tcp {end} {port} drop";
        InSwitches($"nft 'add table bridge {node}; add chain bridge {node} cut {{ type filter hook forward priority 0; }}; "
            + $"{string.Join("; ", rules)}'");
    }

    public void Unblock(string node) => InSwitches($"nft 'add table bridge {node}; delete table bridge {node}'");

    /// <summary>The switches take these cables down for a while.</summary>
    /// <param name="cables">For example db1-0, which leads to eth0 of db1.</param>
    public void LoseCarriers(double seconds, params IReadOnlyList<string> cables)
    {
        InSwitches(FormattableString.Invariant($"{Set("down")} && sleep {seconds} && {Set("up")}"));

        string Set(string state) => $"printf 'link set %s {state}\\n' {string.Join(' ', cables)} | ip -batch -";
    }

    /// <summary>These cables carry no frame for a while, and keep their carriers.</summary>
    public void Silence(double seconds, params IReadOnlyList<string> cables)
    {
        InSwitches(FormattableString.Invariant($"{Set("disabled")} && sleep {seconds} && {Set("forwarding")}"));

        string Set(string state) => $"printf 'link set dev %s state {state}\\n' {string.Join(' ', cables)} | bridge -batch -";
    }

    /// <summary>The cables that lead to these network cards of every node.</summary>
    public IReadOnlyList<string> Cables(params int[] cards) => [.. from host in Hosts from card in cards select $"{host}-{card}"];

    /// <summary>Returns when all nodes have booted again, with their cables plugged in.</summary>
    public void CutAllPower(Action? meanwhile = null)
    {
        Task.WaitAll(Hosts.Select(host => OnOwnThread(() => PowerOff(host))));
        meanwhile?.Invoke();
        Task.WaitAll(Hosts.Select(host => OnOwnThread(() => PowerOn(host))));
        Until(() => Hosts.TrueForAll(host => Report(host) is not null), "not all agents run after the power loss");
    }

    public override string NodeOf(int number) => Hosts[number - 11];

    public override string Run(string node, string lines)
    {
        var (code, said, errors) = Shell(node, "set -e\n" + lines);
        if (code != 0)
            Assert.Fail($"On {node} this ended with {code}:\n{lines}\n{said}\n{errors}\n{Describe(node)}");
        return said;
    }

    public override string? Try(string node, string line) => Shell(node, line) is (0, var said, _) ? said : null;

    public override void Connect(string node, bool connected) =>
        InSwitches($"for card in 0 1; do ip link set {node}-$card {(connected ? "up" : "down")} || exit; done");

    public override bool IsOn(string node) => Runner.Must("power", _lab, node) == "on";

    public override void PowerOff(string node) => Runner.Must("off", _lab, node);

    /// <summary>The fence device may interrupt the boot.</summary>
    public override void PowerOn(string node) => Until(() => Runner.Run("on", _lab, node).Code == 0, $"{node} does not boot");

    public override void Until(Func<bool> condition, string otherwise) =>
        Wait.Until(condition, () => $"{otherwise}.\n{string.Join('\n', Hosts.Select(Describe))}", Patience, pauseMs: 2_000);

    public override void Dispose()
    {
        if (KeptLab is null)
            Runner.Must("down", _lab);
    }

    private static string PathOf(string page) => Path.Combine(MachineLab.Repository, $"docs/guides/{page}.md");

    private static Task OnOwnThread(Action action) =>
        Task.Factory.StartNew(action, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private void Follow(params string[] options) => Say(Runner.Must(["run", PathOf(page), "--lab", _lab, .. options]));

    private (int Code, string Output, string Errors) Shell(string node, string lines) =>
        Runner.Run("sh", _lab, node, $"exec timeout {Patience.TotalSeconds} bash -c '{lines.Replace("'", @"'\''")}'");

    private string Describe(string node) =>
        $"== {node}\n{(IsOn(node) ? Try(node, $"journalctl -n 50 --no-hostname -t systemd -t {Unit}") : "off")}";
}
