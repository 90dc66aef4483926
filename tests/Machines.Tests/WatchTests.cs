using ClusterPortal.Shared.Contracts;
using Xunit.Abstractions;
using static ClusterPortal.Machines.Tests.Predecessors;

namespace ClusterPortal.Machines.Tests;

/// <summary>A portal watches real heartbeat and Pacemaker through a planned move and a power cut. It knows only their own files.</summary>
[Trait("Suite", "soak")]
public sealed class WatchTests : IDisposable
{
    private const int DeadSeconds = 20;

    private static readonly int[] Pair = [1, 2];

    private readonly ITestOutputHelper _output;
    private readonly MachineLab _lab = new(guests: 3, kernels: 2, packages: Packages);
    private readonly Predecessors _setup;
    private readonly WatchingPortal _portal;

    public WatchTests(ITestOutputHelper output)
    {
        _output = output;
        _setup = new Predecessors(_lab.Name, DeadSeconds);
        _portal = new WatchingPortal(_lab);
    }

    [RootFact]
    public void The_owner_the_table_and_the_failovers_of_heartbeat_with_ldirectord_are_shown()
    {
        _portal.Install();
        OnBoth($"{_setup.Common}\n{_setup.Heartbeat}");
        BeginWatching();
        WaitForTable(1);

        Move("/usr/share/heartbeat/hb_standby");
        WaitForTable(2);

        CutTheOwnersPower();
        WaitForTable(1);
    }

    [RootFact]
    public void The_owner_and_the_failovers_of_Pacemaker_are_shown()
    {
        _portal.Install();
        OnBoth($"{_setup.Common}\n{_setup.Pacemaker}");
        _lab.Until(() => _lab.Try(1, $"crm_mon -1 | grep 'Online: . {Node(1)} {Node(2)}'") is not null, "Pacemaker has not started");
        _lab.Run(1, _setup.PacemakerResources);
        BeginWatching();

        // The move changes the CIB, so the portal also imports the files again.
        Move($"crm_resource --resource all --move --node {Node(2)}");

        CutTheOwnersPower();
    }

    public void Dispose() => _lab.Dispose();

    private static bool IsSettled(NodeStatus node) => node.Report?.CutOver?.Watch is { Groups.Count: > 0, Changing: [] };

    private void BeginWatching()
    {
        _lab.Until(() => _lab.Try(1, $"ip address | grep {Vip} && systemctl is-active web") is not null, "the first guest does not serve");
        OnBoth(_portal.CreateWatchCommand());
        WaitForOwner(1);
        Assert.Empty(_portal.Incidents());
    }

    private void Move(string command)
    {
        _lab.Run(1, command);
        WaitForOwner(2);
        WaitForGaps(1);
        Assert.Single(_portal.Incidents());
        Assert.Contains($"{Vip} is on {Node(2)}.", _portal.Ask("status"), StringComparison.Ordinal);
        Assert.Contains($"moved from {Node(1)} to {Node(2)}.", _portal.Ask("availability"), StringComparison.Ordinal);
        Assert.Matches($"{Node(1)} +{Node(2)} +watched", _portal.Ask("get failovers"));
        Assert.Empty(_portal.OpenedAlerts());
    }

    /// <summary>The last report of the dead owner has the VIP, which must not count as a second master.</summary>
    private void CutTheOwnersPower()
    {
        _lab.PowerOff(2);
        WaitForOwner(1);
        WaitForGaps(2);
        Assert.InRange(_portal.Incidents()[0].DowntimeHighMs!.Value, (DeadSeconds - 2) * 1_000, long.MaxValue);
        Until(() => _portal.OpenedAlerts().Contains(ProblemCode.AgentAway), "no alert names the silent node");
        Assert.DoesNotContain(ProblemCode.AddressTwice, _portal.OpenedAlerts());
        Assert.DoesNotContain(ProblemCode.AddressNowhere, _portal.OpenedAlerts());
    }

    /// <summary>The agents hold back their alarms while a failover may be under way, so this also waits for that time to end.</summary>
    private void WaitForOwner(int guest)
    {
        Until(() => IsOnlyOwnerInStatus(guest), $"status does not name {Node(guest)} as the owner");
        _lab.Run(guest, $"ip address | grep {Vip}");
        Until(() => _portal.Status().Nodes.Where(node => node.Connected).All(IsSettled), "the agents still expect a failover");
        _output.WriteLine(Describe());
    }

    private bool IsOnlyOwnerInStatus(int guest) => _portal.Ask("status").Split('\n')
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .Any(row => row is ["owner", _, var owner] && owner == Node(guest));

    private void WaitForGaps(int count) => Until(
        () => _portal.Incidents().Where(one => one.EndedAt is not null).Sum(one => one.Gaps) == count, $"there are not {count} failovers");

    private void WaitForTable(int guest) =>
        Until(() => RealServersOf(guest) is [{ Remote: $"{Backend}:7", Weight: 1 }], "there is no table");

    private List<DestinationReport> RealServersOf(int guest)
    {
        var report = _portal.Status().Nodes.Single(node => node.Name == Node(guest)).Report!;
        return [.. report.Table.Services.SelectMany(service => service.Destinations)];
    }

    private string Node(int guest) => $"{_lab.Name}{guest}";

    private void OnBoth(string lines) => Parallel.ForEach(Pair, guest => _lab.Run(guest, lines));

    private void Until(Func<bool> condition, string otherwise) =>
        Wait.Until(condition, () => $"{otherwise}.\n{Describe()}\n{_lab.Describe()}", TimeSpan.FromMinutes(3), pauseMs: 500);

    private string Describe() => string.Join('\n', ((string[])["status", "availability", "get failovers", "events"]).Select(_portal.Ask));
}
