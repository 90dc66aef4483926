using System.Net;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>A vrrp_instance as one node has it, with that node's names of interfaces.</summary>
internal sealed class VrrpInstance(KeepalivedFile file, Statement block)
{
    /// <summary>The priority of the address owner, which always preempts and which no weight changes.</summary>
    public const int Owner = 255;

    public KeepalivedFile File { get; } = file;

    public string Name { get; } = block.Value;

    public SourceLine Line { get; } = block.Line;

    public int? RouterId { get; set; }

    public string? Interface { get; set; }

    public bool TracksInterface { get; set; } = true;

    public bool StartsAsMaster { get; set; }

    public int Priority { get; set; }

    public int AdvertMs { get; set; } = 1_000;

    /// <value>Adverts missed until the backup takes over.</value>
    public int DownAdverts { get; set; }

    public Failback Failback { get; set; } = new() { Mode = FailbackMode.On };

    public string? Source { get; set; }

    public List<(string Address, Statement Entry)> Peers { get; } = [];

    public List<(Resource Resource, Statement Entry)> Resources { get; } = [];

    public KeepalivedTracking Tracking { get; } = new("INSTANCE", block.Value);

    public IEnumerable<IpResource> Vips => Resources.Select(r => r.Resource).OfType<IpResource>();

    public bool IsIpv6 => Vips.FirstOrDefault() is { } first && IPAddress.Parse(first.Address).IsIpv6();
}
