using System.Net;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// Connection synchronisation follows the groups: master where a group runs, backup where it does not, so that established connections are known
/// wherever the group goes. The kernel has one daemon of each kind. For one thread.
/// </summary>
/// <param name="owned">Kinds that this agent started, also in an earlier life: others' daemons are stopped only where one of ours has to take their place.</param>
public sealed class SyncDaemons(IIpvs ipvs, ISet<IpvsSyncState> owned)
{
    // What the kernel makes of a daemon that it keeps otherwise than asked, e.g. with longer messages: to start it again would change nothing.
    private readonly Dictionary<IpvsSyncDaemon, IpvsSyncDaemon> _kept = [];
    private volatile IReadOnlyList<Sentence> _trouble = [];

    /// <summary>What the kernel refuses or keeps otherwise, as of the last time. Readable from any thread.</summary>
    public IReadOnlyList<Sentence> Trouble => _trouble;

    /// <summary>What this director should run.</summary>
    public static IReadOnlyList<IpvsSyncDaemon> For(ClusterTopology topology, IReadOnlySet<string> running)
    {
        return
        [
            .. from g in topology.Groups
               from d in g.Resources.OfType<DirectorResource>()
               where d.SyncDaemon is not null
               from master in g.IsActiveActive() ? [true, false] : new[] { running.Contains(g.Name) }
               group Daemon(d.SyncDaemon!, master) by master into same
               select same.First(),
        ];
    }

    /// <summary>Starts what is missing or was started otherwise, then stops what is too many. Answers what was started.</summary>
    /// <exception cref="KernelException">They cannot be listed, or one cannot be stopped.</exception>
    public IReadOnlyList<IpvsSyncDaemon> Keep(IReadOnlyList<IpvsSyncDaemon> wanted)
    {
        var trouble = new List<Sentence>();
        var started = new List<IpvsSyncDaemon>();
        if (wanted.Count > 0 || owned.Count > 0)
        {
            var shown = ipvs.SyncDaemons();
            started.AddRange(wanted.Where(d => Keep(d, shown.FirstOrDefault(s => s.State == d.State), trouble)));
            foreach (var state in owned.Except(wanted.Select(w => w.State)).ToList())
            {
                if (shown.Any(s => s.State == state))
                    ipvs.Stop(state);
                owned.Remove(state);
            }
        }

        _trouble = trouble;
        return started;
    }

    /// <summary>True: it was started.</summary>
    private bool Keep(IpvsSyncDaemon daemon, IpvsSyncDaemon? shown, List<Sentence> trouble)
    {
        owned.Add(daemon.State);
        var starts = shown is null || !(daemon.IsMetBy(shown) || _kept.GetValueOrDefault(daemon) == shown);
        try
        {
            if (starts)
            {
                if (shown is not null)
                    ipvs.Stop(daemon.State);
                ipvs.Start(daemon);
                shown = ipvs.SyncDaemons().FirstOrDefault(s => s.State == daemon.State);
            }
        }
        catch (KernelException e)
        {
            trouble.Add(e.Said);
            return false;
        }

        if (shown is not null && !daemon.IsMetBy(shown))
        {
            _kept[daemon] = shown;
            trouble.Add($"a sync daemon in the kernel differs from the topology: {IpvsadmTools.Daemons([shown]).TrimEnd()}");
        }

        return starts;
    }

    internal static IpvsSyncDaemon Daemon(SyncDaemon declared, bool master) => new()
    {
        State = master ? IpvsSyncState.Master : IpvsSyncState.Backup,
        Interface = declared.Interface,
        SyncId = declared.SyncId,
        MaxLength = declared.MaxLength,
        Group = declared.Group is { } group ? IPAddress.Parse(group) : null,
        Port = declared.Port,
        Ttl = declared.Ttl,
    };
}
