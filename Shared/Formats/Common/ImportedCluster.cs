using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Common;

/// <summary>What the files of one cluster manager declare, in the terms of the topology.</summary>
internal sealed class ImportedCluster
{
    public required ImportedMembership Members { get; init; }

    public IReadOnlyList<Group> Groups { get; set; } = [];

    /// <value>Preferred owners, the best first.</value>
    public IReadOnlyList<string> Owners { get; set; } = [];

    public List<ImportedService> Services { get; } = [];

    public SyncDaemon? Daemon { get; set; }

    /// <value>Lines that ask for it. Their outcome depends on whether any file brings a director.</value>
    public List<(SourceLine Line, SyncDaemon Daemon)> DaemonLines { get; } = [];

    public List<TimeoutLine> Timeouts { get; } = [];

    public IEnumerable<string> Mail { get; set; } = [];

    public List<ImportNote> Notes { get; } = [];

    /// <value>The reader has set each group's failure threshold and timeout, so the import's defaults do not apply.</value>
    public bool OwnFailurePolicy { get; set; }

    /// <value>A coordinated clone needs a majority to store its attributes.</value>
    public bool NeedsMajority => Groups.SelectMany(g => g.Resources).Any(r => r is OcfResource { Coordinated: true });

    /// <value>The predecessor needed no quorum, so its last node kept the services.</value>
    public bool LastNodeRan { get; set; } = true;

    /// <value>The predecessor fenced, even if no device could be imported.</value>
    public bool HadFencing { get; set; }

    /// <value>The reader's last changes to the assembled topology.</value>
    public Func<ClusterTopology, ClusterTopology> Adjust { get; set; } = topology => topology;
}
