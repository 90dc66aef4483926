using System.Net.Sockets;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Peers.Heartbeat;

/// <summary>
/// All heartbeat paths of one node. A path that cannot be opened (its interface or address is missing) or whose every send is
/// refused is tried again once a second and said as a warning; the others go on. Used by the loop's thread alone.
/// </summary>
public sealed partial class PathSet(string node, EventLoopWaiter waiter, AgentCounters counters, ILogger<PathSet> log) : IDisposable
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>Sends in a row with every target refused, after which a socket is opened anew: its interface may be another one by now.</summary>
    private const int RefusalsUntilReopened = 3;

    private readonly List<Entry> _entries = [];
    private IReadOnlyList<Node> _nodes = [];
    private IReadOnlyList<string> _peers = [];
    private IReadOnlyList<string> _warnings = [];
    private Instant _retryAt = Instant.Never;

    public int Count => _entries.Count;

    /// <summary>When <see cref="Work"/> is due.</summary>
    public Instant NextDeadline
    {
        get
        {
            var next = _retryAt;
            foreach (var entry in _entries)
                next = Instant.Min(next, entry.Path?.FlushAt ?? Instant.Never);
            return next;
        }
    }

    /// <summary>A packet waits for a slow line.</summary>
    public bool Owes => _entries.Exists(e => e.Path is { } path && path.FlushAt != Instant.Never);

    /// <summary>Words for the report, e.g. <c>path-unusable com: …</c>. Readable from any thread.</summary>
    public IReadOnlyList<string> Warnings => Volatile.Read(ref _warnings);

    /// <summary>Keeps the sockets of paths that stay as they are.</summary>
    public void Apply(ClusterTopology topology, Instant now)
    {
        var kept = new List<Entry>();
        foreach (var declared in topology.Paths)
        {
            var endpoints = Endpoints(declared, topology.Nodes);
            var old = _entries.Find(e => e.Declared == declared && e.Endpoints == endpoints);
            kept.Add(old ?? new Entry(declared, endpoints));
            if (old is not null)
                _entries.Remove(old);
        }

        foreach (var gone in _entries)
            Close(gone);
        _entries.Clear();
        _entries.AddRange(kept);
        _nodes = topology.Nodes;
        _peers = [.. _nodes.Select(n => n.Name).Where(name => name != node)];
        OpenMissing(now);
    }

    public void OpenMissing(Instant now)
    {
        foreach (var entry in _entries)
        {
            if (entry.IsMissing)
                Open(entry);
        }

        Say(now);
    }

    /// <summary>Sends what waited for a slow line, and opens what could not be opened a second ago.</summary>
    public void Work(Instant now)
    {
        foreach (var entry in _entries)
        {
            if (entry.Path is { } path && path.FlushAt <= now)
                path.Flush();
        }

        if (_retryAt <= now)
            OpenMissing(now);
    }

    /// <summary>The same packet on every path at once, sealed for each.</summary>
    public void Send(PacketGate gate, byte[] buffer)
    {
        var forms = gate.FormsFor(_peers);
        for (var i = 0; i < _entries.Count; i++)
        {
            var entry = _entries[i];
            if (entry.Path is not { } path)
                continue;
            var refused = 0;
            for (var copy = 0; copy < gate.Copies; copy++)
                refused = Send(path, i, copy, path is UdpPath ? forms : (true, 0), gate, buffer); // a serial line has no MTU
            if (entry.IsOnTrial && (refused == 0 || refused < path.TargetCount))
                LogWorking(entry);
            if (refused == 0)
            {
                entry.Refusals = 0;
                continue;
            }

            counters.Add("send-refused", refused);
            if (refused < path.TargetCount || ++entry.Refusals < RefusalsUntilReopened)
                continue;
            Lost(i, $"the kernel refuses to send");
        }
    }

    /// <summary>On one path alone, where that is a fast one; lost without a word when it cannot be sent.</summary>
    public void SendOn(int index, PacketGate gate, byte[] buffer)
    {
        for (var copy = 0; copy < gate.Copies && index < Count && _entries[index].Path is UdpPath path; copy++)
            path.Send(buffer.AsSpan(0, gate.Seal(index, copy, buffer)));
    }

    /// <summary>Tells the kernel which peers hear this node. It would otherwise send ARP requests for all in the same second.</summary>
    internal void Confirm(IReadOnlyList<PeerReport> peers)
    {
        foreach (var peer in peers)
        {
            foreach (var path in peer.Paths.Where(path => path.State == PathState.Up))
                (_entries.Find(entry => entry.Declared.Name == path.Path)?.Path as UdpPath)?.Confirm(peer.Node);
        }
    }

    /// <summary>The path is of no use any more: it is opened anew in a second.</summary>
    public void Lost(int index, Sentence reason)
    {
        Close(_entries[index]);
        _entries[index].Trouble = reason;
        _entries[index].IsOnTrial = true;
        LogTrouble(_entries[index], reason.ToString());
        Say(LeaseClock.Now);
    }

    /// <summary>A path that the last wait found ready; null otherwise.</summary>
    public IOpenPath? Ready(int index) => _entries[index] is { Path: { } path, Number: var number } && waiter.IsReady(number) ? path : null;

    public void Dispose()
    {
        foreach (var entry in _entries)
            Close(entry);
    }

    /// <summary>How many targets got nothing at all.</summary>
    private int Send(IOpenPath path, int index, int copy, (bool Whole, int Pieces) forms, PacketGate gate, byte[] buffer)
    {
        if (forms.Pieces > 0)
            ((UdpPath)path).EnlargeBuffers();
        var refused = forms.Whole ? path.Send(buffer.AsSpan(0, gate.Seal(index, copy, buffer))) : path.TargetCount;
        for (var piece = 0; piece < forms.Pieces; piece++)
        {
            var now = path.Send(buffer.AsSpan(0, gate.SealPiece(index, copy, piece, buffer)));
            if (now > 0)
                counters.Add("pieces-unsent", now);
            refused = Math.Min(refused, now);
        }

        return refused;
    }

    // Everything of the topology that a socket depends on, as one string that compares.
    private static string Endpoints(HeartbeatPath path, IReadOnlyList<Node> nodes) =>
        string.Join(' ', nodes.SelectMany(n => n.Addresses.Where(a => a.Path == path.Name).Select(a => n.Name + "=" + a.Address)));

    private void Open(Entry entry)
    {
        try
        {
            entry.Path = entry.Declared.Kind == PathKind.Serial ? SerialPath.Open(entry.Declared) : UdpPath.Open(entry.Declared, node, _nodes);
            entry.Number = waiter.Add(entry.Path.Handle);
            entry.Refusals = 0;
            entry.Trouble = null;
            if (!entry.IsOnTrial)
                LogWorking(entry);
        }
        catch (Exception e) when (e is SocketException or FormatException or KernelException)
        {
            LogTrouble(entry, e.Message);
            entry.Trouble = (e as KernelException)?.Said ?? $"{e.Message}";
        }
    }

    private void LogWorking(Entry entry)
    {
        entry.IsOnTrial = false;
        entry.LoggedTrouble = null;
        LogOpened(entry.Declared.Name);
    }

    private void LogTrouble(Entry entry, string reason)
    {
        if (entry.LoggedTrouble != reason)
            LogMissing(entry.Declared.Name, reason);
        entry.LoggedTrouble = reason;
    }

    private void Close(Entry entry)
    {
        if (entry.Path is null)
            return;
        waiter.Remove(entry.Number);
        entry.Path.Dispose();
        entry.Path = null;
    }

    private void Say(Instant now)
    {
        var warnings = new List<string>();
        foreach (var entry in _entries)
        {
            if (entry.IsMissing)
                warnings.Add(NodeWarning.Of(NodeWarning.PathUnusable, $"{entry.Declared.Name}: {entry.Trouble}"));
        }

        Volatile.Write(ref _warnings, warnings);
        _retryAt = _entries.Exists(e => e.IsMissing) ? now + RetryInterval : Instant.Never;
    }

    [LoggerMessage(LogLevel.Information, "heartbeat path {Path} is open")]
    private partial void LogOpened(string path);

    [LoggerMessage(LogLevel.Warning, "heartbeat path {Path} cannot be used: {Reason}. Retrying every second.")]
    private partial void LogMissing(string path, string reason);

    private sealed class Entry(HeartbeatPath declared, string endpoints)
    {
        public HeartbeatPath Declared { get; } = declared;

        public string Endpoints { get; } = endpoints;

        public IOpenPath? Path { get; set; }

        /// <summary>A path that this node is not on keeps its entry, because packets name paths by their position.</summary>
        public bool IsMissing => Path is null && Declared.Interface != LocalInterfaces.None;

        public int Number { get; set; }

        public int Refusals { get; set; }

        public Sentence? Trouble { get; set; }

        /// <summary>It was lost, and has sent nothing since. Its opening is no news, because it opens on a dead interface too.</summary>
        public bool IsOnTrial { get; set; }

        public string? LoggedTrouble { get; set; }
    }
}
