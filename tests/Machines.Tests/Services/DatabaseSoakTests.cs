using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;
using Xunit.Abstractions;
using static ClusterPortal.Machines.Tests.Services.DatabaseFault;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>
/// Random faults, singly and in pairs. Every other round destroys a copy. PORTAL_SEED selects other faults, and
/// TestResults/database-soak.log shows the progress.
/// </summary>
public sealed partial class DatabaseSoakTests(ITestOutputHelper output) : IDisposable
{
    private const int Faults = 30;

    /// <summary>Longer than a takeover needs, so that one which must not happen would be seen.</summary>
    private static readonly TimeSpan Watch = TimeSpan.FromSeconds(45);

    /// <summary>Longer than a hung agent's VIP answers, plus the 5 s for which the client then still counts as steady.</summary>
    private static readonly TimeSpan Effect = TimeSpan.FromSeconds(21);

    /// <summary>Between a guest's clock, in whole seconds, and this one.</summary>
    private static readonly TimeSpan ClockError = TimeSpan.FromSeconds(3);

    private static readonly string Log = Path.Combine(MachineLab.Repository, "TestResults/database-soak.log");

    private readonly GuideDatabase _database = new(output);
    private readonly Random _random =
        new(int.Parse(Environment.GetEnvironmentVariable("PORTAL_SEED") ?? "1", CultureInfo.InvariantCulture));
    private readonly Queue<Kinds> _kinds = [];
    private readonly Dictionary<string, int> _counts = new(StringComparer.Ordinal);

    private enum Victim
    {
        OnlyCurrentCopy,
        StaleCopy,
        Secondary,
        Primary,
    }

    private GuideCluster Cluster => _database.Cluster;

    [RootFact]
    public void No_row_is_lost_and_service_returns_whenever_a_current_copy_has_quorum()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Log)!);
        File.Delete(Log);
        _database.Start();
        var primary = Settle();
        foreach (var node in (string[])["db1", "db2"])
            Assert.Equal("good", Cluster.Report(node)!.Preflight.Single(f => f.Check == PreflightCheck.Drbd).Grade);

        // A secondary that is up to date by its own account, and has missed writes.
        var stale = DatabaseCluster.PeerOf(primary);
        primary = Round(primary, New(Kinds.Maintenance, stale), New(Kinds.ReplicationCut, stale), New(Kinds.PowerCut, primary));
        var diskFaults = DrawDiskFaults();
        for (var round = 0; _counts["faults"] < Faults || diskFaults.Count > 0; round++)
        {
            if (diskFaults.TryDequeue(out var next))
                primary = DiskRound(primary, next.Kind, next.Victim);
            var first = Draw(primary, after: null);
            primary = round % 3 == 0 ? Round(primary, first) : Round(primary, first, Draw(primary, first));
        }

        var counts = string.Join(", ", _counts.Select(count => $"{count.Key}: {count.Value}"));
        Say($"{_database.AssertNoRowIsLost()} rows acknowledged, {_database.GivenUp} given up, none lost; {counts}");
    }

    public void Dispose() => _database.Dispose();

    [GeneratedRegex(@"since (?<time>[0-9-]+ [0-9:]+Z)", RegexOptions.None, matchTimeoutMilliseconds: 1_000)]
    private static partial Regex Since();

    /// <summary>Each kind hits the only current copy once, and once a copy that the cluster can do without.</summary>
    private Queue<(DiskFault.Kinds Kind, Victim Victim)> DrawDiskFaults()
    {
        var spare = Enum.GetValues<Victim>().Where(victim => victim != Victim.OnlyCurrentCopy).ToList();
        return new(Enum.GetValues<DiskFault.Kinds>().OrderBy(_ => _random.Next())
            .SelectMany((kind, i) => new[] { (kind, Victim.OnlyCurrentCopy), (kind, spare[i % spare.Count]) })
            .OrderBy(_ => _random.Next()));
    }

    private string DiskRound(string primary, DiskFault.Kinds kind, Victim victim)
    {
        var (secondary, began) = (DatabaseCluster.PeerOf(primary), DateTimeOffset.UtcNow);
        var cut = victim is Victim.OnlyCurrentCopy or Victim.StaleCopy ? New(Kinds.ReplicationCut, secondary) : null;
        if (cut is not null)
        {
            _database.Writer.Restart();
            cut.Cause();
            Count("faults");
            Count(cut.Kind.ToString());
            Assert.Equal(primary, AwaitService(() => true));
            Say($"{cut}: {primary} writes alone after {_database.Writer.LongestGap.TotalSeconds:F1} s");
        }

        var fault = new DiskFault(_database, kind, victim is Victim.OnlyCurrentCopy or Victim.Primary ? primary : secondary);
        _database.Writer.Restart();
        fault.Cause(isConnectedSecondary: victim == Victim.Secondary);
        var acknowledged = _database.Acknowledged;
        Count("faults");
        Count(kind.ToString());
        cut?.RepairHardware();
        if (victim == Victim.OnlyCurrentCopy)
        {
            GiveUp(fault, secondary, began, acknowledged);
        }
        else
        {
            Say($"{fault} ({victim}): {AwaitService(() => true)} serves after {_database.Writer.LongestGap.TotalSeconds:F1} s");
            fault.Reconnect();
        }

        return Settle();
    }

    /// <summary>The database must stay down although DRBD is in sync again, and the loss must be reported with its time.</summary>
    private void GiveUp(DiskFault fault, string survivor, DateTimeOffset cutAt, int acknowledged)
    {
        string? warning = null;
        Cluster.Until(() => (warning = Loss(survivor)) is not null || _database.Acknowledged > acknowledged,
            "the loss is not reported");
        Assert.Equal(acknowledged, _database.Acknowledged);
        fault.Reconnect();
        Cluster.Until(() => _database.IsInSync() || _database.Acknowledged > acknowledged, "DRBD does not resynchronise");
        Assert.Null(AwaitService(() => false));
        Assert.Equal((acknowledged, warning), (_database.Acknowledged, Loss(survivor)));
        Say($"{fault} ({Victim.OnlyCurrentCopy}): down, {warning}");

        Cluster.Run(survivor, $"{GuestCluster.Unit} drbd-accept-copy disks");
        Count("losses accepted");
        AwaitService(() => true);
        var missing = _database.GiveUpRowsAfter(cutAt);
        var since = DateTimeOffset.Parse(Since().Match(warning!).Groups["time"].Value, CultureInfo.InvariantCulture);
        Assert.InRange(since, cutAt - ClockError, missing[0] + ClockError);
        Say($"accepted the copy on {survivor}: {missing.Count} rows given up, the first acknowledged at {missing[0]:HH:mm:ss}");
    }

    private string? Loss(string node) =>
        Cluster.Report(node)?.Warnings.FirstOrDefault(warning => warning.StartsWith(NodeWarning.ReplicaLost, StringComparison.Ordinal));

    private DatabaseFault New(Kinds kind, string node) => new(Cluster, kind, node);

    /// <summary>Every kind comes once before any is repeated.</summary>
    private DatabaseFault Draw(string primary, DatabaseFault? after)
    {
        if (_kinds.Count == 0)
            Enum.GetValues<Kinds>().OrderBy(_ => _random.Next()).ToList().ForEach(_kinds.Enqueue);
        var kind = _kinds.Dequeue();
        if (after is not null && kind == Kinds.Maintenance)
            return Draw(primary, after); // it needs a whole cluster to spread its revision
        if (kind == Kinds.PowerCutOfAll)
            return New(kind, primary);
        string[] nodes = [primary, primary, DatabaseCluster.PeerOf(primary), DatabaseCluster.PeerOf(primary), "witness"];
        var isGone = after is { Kind: Kinds.PowerCut or Kinds.HungAgent or Kinds.Partition or Kinds.Reboot };
        var possible = nodes.Where(node => !(isGone && node == after!.Node))
            .Where(node => node != "witness" || kind is not (Kinds.Maintenance or Kinds.Standby or Kinds.ReplicationCut)).ToList();
        return New(kind, possible[_random.Next(possible.Count)]);
    }

    private string Round(string primary, params DatabaseFault[] faults)
    {
        var caused = new List<DatabaseFault>();
        foreach (var fault in faults)
        {
            List<string> current = _database.IsInSync(primary) ? ["db1", "db2"] : [primary];
            _database.Writer.Restart();
            fault.Cause();
            caused.Add(fault);
            Count("faults");
            Count(fault.Kind.ToString());
            if (AwaitService(() => IsServiceDue(primary, current, caused)) is not { } serving)
            {
                Count("rightly down");
                Say($"{fault}: down, without a current copy that may run or without quorum");
                break;
            }

            Say($"{fault}: {serving} serves after {_database.Writer.LongestGap.TotalSeconds:F1} s");
            _database.AssertNoRowIsLost();
            primary = serving;
        }

        // Maintenance ends while the other faults last, because a stale copy could be promoted only then.
        if (faults.Length > 2)
            EndMaintenanceFirst(caused);
        caused.ForEach(fault => fault.RepairHardware());
        // Maintenance ends with a revision, which a node with a full disk cannot store.
        foreach (var fault in caused.OrderBy(fault => fault.Kind == Kinds.Maintenance))
            fault.RepairSoftware();
        Count(faults.Length == 1 ? "single" : "combined");
        return Settle();
    }

    private void EndMaintenanceFirst(List<DatabaseFault> caused)
    {
        var maintenance = caused.Find(fault => fault.Kind == Kinds.Maintenance)!;
        maintenance.RepairSoftware();
        caused.Remove(maintenance);
        Assert.NotEqual(maintenance.Node, AwaitService(() => false));
    }

    /// <summary>The node that acknowledges writes once the fault has had its effect; null: none does, and none has to.</summary>
    private string? AwaitService(Func<bool> isDue)
    {
        var (since, serving) = (Stopwatch.StartNew(), (string?)null);
        Cluster.Until(
            () => since.Elapsed > Effect && ((serving = _database.Writer.Steady) is not null || (since.Elapsed > Watch && !isDue())),
            "the service has not returned");
        Assert.False(_database.Mounts.Overlapped, "the disk was mounted on both nodes");
        return serving;
    }

    private static bool IsServiceDue(string primary, List<string> current, List<DatabaseFault> faults)
    {
        var away = faults.Where(fault => fault.KeepsNodeAway).Select(fault => fault.Node).ToHashSet(StringComparer.Ordinal);
        var barred = faults.Where(fault => fault.Kind is Kinds.Standby or Kinds.Maintenance).Select(fault => fault.Node).ToList();
        var isMaintained = faults.Exists(fault => fault.Kind == Kinds.Maintenance && fault.Node == primary);
        var isDisturbed =
            faults.Exists(f => f.Node == primary && f.Kind is not (Kinds.Maintenance or Kinds.FullDisk or Kinds.ReplicationCut));
        return away.Count <= 1 && (isMaintained ? !isDisturbed : current.Except(away).Except(barred).Any());
    }

    /// <summary>Service must return by itself. Only then are fail counts cleared, so that the next round has two candidates.</summary>
    private string Settle()
    {
        Cluster.Until(() => _database.Writer.Steady is not null, "the service has not returned after the repair");
        string? primary = null;
        Cluster.Until(() => Array.TrueForAll(["db1", "db2"], IsReady) && _database.IsInSync()
            && (primary = _database.Writer.Steady) is not null, "the cluster is not whole and in sync");
        Assert.False(_database.Mounts.Overlapped, "the disk was mounted on both nodes");
        Assert.Null(Loss(primary!));
        _database.Mounts.Restart();
        Say($"whole, {primary} serves, {_database.AssertNoRowIsLost()} rows");
        return primary!;
    }

    private bool IsReady(string node)
    {
        if (Cluster.Report(node) is not { Membership: { MayRun: true, Maintenance: false, ViewMembers.Count: 3 } } report)
            return false;
        foreach (var group in report.Groups.Where(group => group.FailCount > 0))
        {
            Say($"cleanup of {group.Group} on {node}: {group.Error}");
            Count("cleanups");
            Cluster.Try(node, $"{GuestCluster.Unit} cleanup {group.Group} {node}");
        }

        return report.Groups.Any(group => group is { Group: "disks", State: GroupState.Started })
            && report.Groups.All(group => group.State is GroupState.Started or GroupState.Stopped);
    }

    private void Count(string what) => _counts[what] = _counts.GetValueOrDefault(what) + 1;

    private void Say(string line)
    {
        Cluster.Say(line);
        File.AppendAllText(Log, $"{DateTime.UtcNow:HH:mm:ss} {line}\n");
    }
}
