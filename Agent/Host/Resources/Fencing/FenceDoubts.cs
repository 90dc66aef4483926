using System.Text.Json;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Fencing;

/// <summary>
/// Compares what power devices claim with the heartbeats that arrive. A device that called a running node off, usually because of a wrong
/// plug, is not believed about that node: when the node falls silent, nothing could tell the claim from the truth. Safe from any thread.
/// </summary>
/// <param name="doubted">Told the device, the node and the reason. It must not block.</param>
public sealed class FenceDoubts(Action<string, string, string> doubted)
{
    /// <summary>For heartbeats that are under way, and for a device that answers a little before the machine is down.</summary>
    private const int GraceMs = 10_000;

    private readonly Lock _lock = new();
    private readonly List<Claim> _claims = [];
    private volatile Picture? _latest;

    /// <summary>Called with each of the loop's reports, on its thread, so it takes no lock.</summary>
    public void Hear(NodeReport report) => _latest = new(report, LeaseClock.Now);

    /// <summary>Forgets what is known of devices that were changed or removed.</summary>
    public void Follow(ClusterTopology topology)
    {
        var devices = topology.FenceDevices.Select(Text).ToHashSet(StringComparer.Ordinal);
        lock (_lock)
            _claims.RemoveAll(c => !devices.Contains(c.Settings));
    }

    /// <summary>Why the device is not believed about the node; null if it is.</summary>
    public Sentence? Of(FenceDevice device, string node)
    {
        var settings = Text(device);
        return Doubt(c => c.Settings == settings && c.Node == node);
    }

    /// <summary>Why the device of that name is not believed about some node; null if it is.</summary>
    public Sentence? Of(string device) => Doubt(c => c.Device == device);

    internal static string Text(FenceDevice device) => JsonSerializer.Serialize(device, ContractJson.Default.FenceDevice);

    internal PeerReport? Peer(string node) => _latest?.Report.Peers.FirstOrDefault(p => p.Node == node);

    /// <summary>The device says that it has fenced the node, which was in that life before it began.</summary>
    internal void Fenced(FenceDevice device, string node, ulong life) => Note(device, node, byStatus: false, life);

    /// <summary>The device's status for a node that was in that life before it was asked.</summary>
    internal void Status(FenceDevice device, string node, ulong life, bool on)
    {
        if (!on)
        {
            Note(device, node, byStatus: true, life);
            return;
        }

        lock (_lock)
            _claims.RemoveAll(c => c.Device == device.Name && c.Node == node && c.ByStatus);
    }

    /// <summary>Drops the claims about lives that have ended, and marks those that later heartbeats contradict.</summary>
    internal void Judge()
    {
        lock (_lock)
        {
            if (_latest?.Report is not { } report)
                return;
            _claims.RemoveAll(c => c.Reason is null && !report.Peers.Any(p => p.Node == c.Node && p.Life == c.Life));
            foreach (var claim in _claims.Where(c => c.Reason is null
                && report.UptimeMs - report.Peers.First(p => p.Node == c.Node).LastHeardMs > c.UptimeMs + GraceMs))
            {
                claim.Reason = claim.ByStatus
                    ? (Sentence)$"Its status says that {claim.Node} is off, but the node is running. Check its plug and parameters."
                    : (Sentence)$"It reported {claim.Node} fenced, but the node kept running. Correct its plug or parameters.";
                doubted(claim.Device, claim.Node, Sentence.Text(claim.Reason));
            }
        }
    }

    private Sentence? Doubt(Func<Claim, bool> concerns)
    {
        Judge();
        lock (_lock)
            return _claims.Find(c => c.Reason is not null && concerns(c))?.Reason;
    }

    private void Note(FenceDevice device, string node, bool byStatus, ulong life)
    {
        if (life == 0 || _latest is not var (report, at))
            return;
        var (settings, uptimeMs) = (Text(device), report.UptimeMs + (LeaseClock.Now - at).TotalMilliseconds);
        lock (_lock)
        {
            if (!_claims.Exists(c => c.Settings == settings && c.Node == node && c.ByStatus == byStatus && c.Life == life))
                _claims.Add(new Claim(device.Name, settings, node, byStatus, life, uptimeMs));
        }
    }

    private sealed record Picture(NodeReport Report, Instant At);

    private sealed record Claim(string Device, string Settings, string Node, bool ByStatus, ulong Life, double UptimeMs)
    {
        /// <value>Null until heartbeats have contradicted it.</value>
        public Sentence? Reason { get; set; }
    }
}
