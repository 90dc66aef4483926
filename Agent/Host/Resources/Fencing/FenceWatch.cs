using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Fencing;

/// <summary>
/// Asks each fence device now and then whether it answers, and whether it sees the running nodes as on: a wrong password or plug is found
/// before the device is needed.
/// </summary>
public sealed class FenceWatch(string node, TimeProvider time, Action changed) : IDisposable
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AfterTrouble = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    /// <summary>Every node asks about every other, and many devices allow one login at a time.</summary>
    private static readonly TimeSpan PlugInterval = TimeSpan.FromHours(1);

    private readonly Worker _worker = new("fence watch");
    private readonly CancellationTokenSource _end = new();
    private readonly Dictionary<string, (FenceReport Report, Instant Due)> _answers = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Device, string Node), (Sentence? Trouble, Instant Due)> _plugs = [];
    private List<FenceDevice> _devices = [];
    private IReadOnlyList<FenceReport> _reports = [];
    private ClusterTopology? _topology;
    private PlugCheck? _plugCheck;
    private int _round;

    public FenceDoubts? Doubts { get; init; }

    /// <summary>Readable from any thread.</summary>
    public IReadOnlyList<FenceReport> Reports =>
        [.. Volatile.Read(ref _reports).Select(r => Doubts?.Of(r.Device) is { } doubt ? Failed(r, doubt) : r)];

    public void Follow(ClusterTopology topology)
    {
        Doubts?.Follow(topology);
        _worker.Post(() =>
        {
            _topology = topology;
            // No node fences itself.
            var devices = topology.FenceDevices.Where(d => d.Nodes.Any(n => n != node)).ToList();
            if (_devices.Select(FenceDoubts.Text).SequenceEqual(devices.Select(FenceDoubts.Text), StringComparer.Ordinal))
                return;
            _devices = devices;
            _answers.Clear();
            _plugs.Clear();
            Ask(++_round);
        });
    }

    public void Dispose()
    {
        _end.Cancel();
        _worker.Dispose();
    }

    private void Ask(int round)
    {
        if (round != _round)
            return;
        foreach (var device in _devices.Where(d => !_answers.TryGetValue(d.Name, out var last) || last.Due <= LeaseClock.Now))
        {
            var refusal = new FenceAgent(device, _end.Token).Check(device.Nodes.First(n => n != node));
            var report = new FenceReport(device.Name, refusal is null, Sentence.TextOrNull(refusal) ?? "", time.GetUtcNow());
            _answers[device.Name] = (report, LeaseClock.Now + (report.Ok ? Interval : AfterTrouble));
        }

        Doubts?.Judge();
        Publish();
        AskForOnePlug();
        if (_devices.Count > 0)
            _worker.PostAt(LeaseClock.Now + Tick, () => Ask(round));
    }

    private void AskForOnePlug()
    {
        foreach (var (device, other) in _devices.SelectMany(d => d.Nodes.Select(n => (d, n))))
        {
            if ((_plugs.TryGetValue((device.Name, other), out var last) && last.Due > LeaseClock.Now)
                || Doubts?.Peer(other) is not { Up: true, Life: var life })
                continue;
            _plugCheck ??= new PlugCheck(Doubts, _end.Token);
            var on = _plugCheck.Ask(_topology!, device, other, life, out var trouble);
            var due = LeaseClock.Now + (on ? PlugInterval : AfterTrouble);
            _plugs[(device.Name, other)] = (trouble is null ? null : (Sentence)$"{other}: {trouble}", due);
            return;
        }
    }

    private static FenceReport Failed(FenceReport report, Sentence why) => new(report.Device, Ok: false, Sentence.Text(why), report.At);

    private void Publish()
    {
        var troubles = _plugs.Where(p => p.Value.Trouble is not null)
            .ToLookup(p => p.Key.Device, p => p.Value.Trouble!, StringComparer.Ordinal);
        var reports = _devices.Select(d => _answers[d.Name].Report)
            .Select(r => r.Ok && troubles[r.Device].FirstOrDefault() is { } trouble ? Failed(r, trouble) : r)
            .ToList();
        if (reports.SequenceEqual(_reports))
            return;
        Volatile.Write(ref _reports, reports);
        changed();
    }
}
