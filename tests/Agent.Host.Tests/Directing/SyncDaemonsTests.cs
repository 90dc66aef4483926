using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Memory;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Tests.Directing;

/// <summary>The kernel's two daemons between what is declared, others' hands and restarts of the agent.</summary>
public sealed class SyncDaemonsTests
{
    private static readonly IpvsSyncDaemon Backup = new() { State = IpvsSyncState.Backup, Interface = "eth1", MaxLength = 500 };

    private readonly MemoryIpvs _ipvs = new();
    private readonly HashSet<IpvsSyncState> _owned = [];

    [Fact]
    public void What_the_kernel_keeps_otherwise_is_told_and_not_started_again_and_again()
    {
        // A backup's messages are at least 1,024 bytes long (ip_vs_sync.c, start_sync_thread).
        _ipvs.KeepsDaemon = d => d with { MaxLength = Math.Max(d.MaxLength, 1024) };
        var daemons = new SyncDaemons(_ipvs, _owned);
        Assert.Equal([Backup], daemons.Keep([Backup]));
        Assert.Contains("maxlen=1024", Assert.Single(daemons.Trouble).ToString(), StringComparison.Ordinal);
        Assert.Empty(daemons.Keep([Backup]));
        Assert.Equal([Backup with { MaxLength = 1400 }], daemons.Keep([Backup with { MaxLength = 1400 }]));
        Assert.Empty(daemons.Trouble);
    }

    [Fact]
    public void A_daemon_undeclared_while_the_agent_was_away_is_stopped_and_others_are_not()
    {
        new SyncDaemons(_ipvs, _owned).Keep([Backup]);
        _ipvs.Start(Backup with { State = IpvsSyncState.Master });
        new SyncDaemons(_ipvs, _owned).Keep([]);
        Assert.Equal([IpvsSyncState.Master], _ipvs.SyncDaemons().Select(d => d.State));
    }

    [Fact]
    public void A_refusal_is_told_and_hinders_nothing_else()
    {
        _ipvs.KeepsDaemon = d => d.Interface == "eth9" ? throw new KernelException("start the backup sync daemon on eth9", 19) : d;
        var daemons = new SyncDaemons(_ipvs, _owned);
        var master = Backup with { State = IpvsSyncState.Master };
        Assert.Equal([master], daemons.Keep([Backup with { Interface = "eth9" }, master]));
        Assert.Contains("eth9", Assert.Single(daemons.Trouble).ToString(), StringComparison.Ordinal);
    }
}
