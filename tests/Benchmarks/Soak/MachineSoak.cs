using System.Diagnostics;
using System.Globalization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Benchmarks.Soak;

/// <summary>
/// Real agents on hosts of their own, tormented and left in peace in turns. It ends with the time, or at once when two hosts answer for the address, when
/// the address does not come back, or when it moves without a reason.
/// </summary>
internal sealed class MachineSoak(TimeSpan duration, Ledger ledger, string? clockLibrary, string logFolder)
{
    /// <summary>After these the hosts are new, so that nothing rests on how one cluster came up.</summary>
    private const int FaultsPerCluster = 25;

    private static readonly TimeSpan Peace = TimeSpan.FromMinutes(2);

    private readonly Stopwatch _running = Stopwatch.StartNew();

    private TimeSpan Left => duration - _running.Elapsed;

    /// <param name="scenes">faults, hosts, serial, jitter, busy; one after the other until the time is over.</param>
    /// <returns>Zero when everything held.</returns>
    public int Run(IReadOnlyList<string> scenes)
    {
        try
        {
            for (var round = 0; Left > TimeSpan.Zero; round++)
                Play(scenes[round % scenes.Count], round / scenes.Count, scenes.Count == 1 ? Left : Peace);
            return 0;
        }
        catch (Exception e) when (e is InvalidOperationException or TimeoutException)
        {
            Console.Error.WriteLine($"IT DID NOT HOLD: {e.Message}");
            return 1;
        }
        finally
        {
            ledger.Tell(Console.Out);
        }
    }

    private void Play(string scene, int round, TimeSpan peace)
    {
        switch (scene)
        {
            case "faults":
                var (hosts, busy) = (round % 2 == 0 ? 3 : 5, round % 4 >= 2);
                Stage($"{hosts} hosts{(busy ? " busy" : "")}", new LabPlan(hosts, KeepaliveMs: 100, DeadtimeMs: 300), busy, Torment);
                break;
            case "hosts":
                DisturbHosts();
                break;
            case "serial":
                Stage("serial line", new LabPlan(Hosts: 2, KeepaliveMs: 200, DeadtimeMs: 1_000) { Serial = true }, busy: false, Torment);
                break;
            case "jitter":
                Stage("jitter", new LabPlan(Hosts: 3, KeepaliveMs: 100, DeadtimeMs: 300) { OpenCables = true }, busy: false, (name, play) =>
                {
                    using var hub = new BadHub(play.Network);
                    LeaveAlone(name, play, peace);
                    Say($"{hub.Late} frames late by up to 50 ms, {hub.Lost} lost");
                });
                break;
            case "busy":
                Stage("busy", new LabPlan(Hosts: 3, KeepaliveMs: 100, DeadtimeMs: 300), busy: true, (name, play) => LeaveAlone(name, play, peace));
                break;
            default:
                throw new InvalidOperationException($"There is no scene {scene}: faults, hosts, serial, jitter, busy.");
        }
    }

    private void Stage(string name, LabPlan plan, bool busy, Action<string, Scene> play)
    {
        Say($"{name}: {plan.Hosts} agents, keepalive {plan.KeepaliveMs} ms, deadtime {plan.DeadtimeMs} ms");
        using var scene = new Scene(plan, clockLibrary, busy);
        KeepingLogs(() => play(name, scene), scene.Cluster.Logs);
    }

    private void DisturbHosts()
    {
        Say("hosts: 3 agents, disturbed by their own hosts");
        using var scene = new HostScene();
        KeepingLogs(() => new HostSoak(scene, ledger, Say).Run(() => Left > TimeSpan.Zero), scene.Logs);
    }

    private void KeepingLogs(Action play, Func<string> logs)
    {
        try
        {
            play();
        }
        catch
        {
            var log = Path.Combine(logFolder, $"failed-{DateTime.UtcNow:yyyyMMdd-HHmmss}.log");
            File.WriteAllText(log, logs());
            Say($"the agents' logs: {log}");
            throw;
        }
    }

    private void Torment(string name, Scene scene)
    {
        var faults = Fault.All.Where(fault => fault.OnLine || scene.Network.Hosts.Count() > 2).ToList();
        for (var i = 0; i < FaultsPerCluster && Left > TimeSpan.Zero; i++)
        {
            foreach (var host in scene.Network.Hosts)
                scene.Cluster.WaitForAll(host);
            var owner = scene.Cluster.WaitForAnyOwner();
            var fault = faults[Random.Shared.Next(faults.Count)];
            scene.Cluster.Observer.TakeGap();
            fault.Strike(scene, owner);
            if (!fault.Moves)
                Thread.Sleep(2 * scene.DeadtimeMs); // what follows late belongs to it
            var next = scene.Cluster.WaitForAnyOwner(but: fault.Moves ? owner : 0);
            Note(name, scene, fault.Name, moved: next != owner);
            fault.Heal(scene, owner);
        }
    }

    /// <summary>Nothing happens but bad weather, so nothing may move.</summary>
    private void LeaveAlone(string name, Scene scene, TimeSpan time)
    {
        foreach (var host in scene.Network.Hosts)
            scene.Cluster.WaitForAll(host);
        var owner = scene.Cluster.WaitForAnyOwner();
        Thread.Sleep(10 * scene.DeadtimeMs); // the first seconds of a cluster have reasons to move
        owner = scene.Cluster.WaitForAnyOwner();
        var (moves, leases) = (scene.Cluster.Told(EventKind.GroupStarting), scene.Cluster.Told(EventKind.LeaseLost));
        scene.Cluster.Observer.TakeGap();
        for (var waited = Stopwatch.StartNew(); waited.Elapsed < time && Left > TimeSpan.Zero;)
            Thread.Sleep(200);
        var next = scene.Cluster.WaitForAnyOwner();
        (moves, leases) = (scene.Cluster.Told(EventKind.GroupStarting) - moves, scene.Cluster.Told(EventKind.LeaseLost) - leases);
        Note(name, scene, $"calm: {name}", moved: next != owner || moves > 0);
        if (next != owner || moves > 0 || leases > 0)
            throw new InvalidOperationException($"{moves} starts and {leases} lost leases without a reason");
    }

    private void Note(string name, Scene scene, string fault, bool moved)
    {
        var entry = new Entry(name, fault, scene.Cluster.Observer.TakeGap().TotalMilliseconds, moved, scene.Cluster.Observer.Doubles.Count);
        ledger.Add(entry);
        Say(string.Create(CultureInfo.InvariantCulture, $"{fault}: {entry.GapMs:0} ms{(moved ? ", moved" : "")}"));
        if (scene.Cluster.Observer.Doubles is { Count: > 0 } doubles)
            throw new InvalidOperationException($"two hosts answered for the VIP: {string.Join("; ", doubles)}");
    }

    private static void Say(string text) => Console.Out.WriteLine($"{DateTime.UtcNow:HH:mm:ss} {text}");
}
