using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// Makes the mh lookup tables of active-active directors independent of their history. The kernel fills one from the servers in the order
/// of their addition, each with its last weight above 0 (ip_vs_mh.c). Only deleting a server and adding it again changes either. The
/// server then returns from the kernel's trash with its connections, if nothing has expired them in between. For one thread.
/// </summary>
internal sealed class MaglevTables(IIpvs ipvs, ISettings settings, DirectorMemory memory)
{
    /// <summary>After a real deletion the kernel walks all connections, and expires those of any server that is absent just then.</summary>
    private static readonly TimeSpan ExpiryWalk = TimeSpan.FromSeconds(2);

    /// <summary>Servers that keep failing must not put the work off for ever.</summary>
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(10);

    /// <summary>Servers whose last weight is known to be 0. The kernel does not show it, so a new process knows none.</summary>
    private readonly HashSet<(IpvsServiceKey Service, IpvsDestinationKey Server)> _weightless = [];
    private readonly HashSet<IpvsServiceKey> _changed = [];
    private Instant _quietAt = Instant.Past;
    private Instant _dueAt = Instant.Never;
    private volatile Sentence? _trouble;

    /// <summary>Readable from any thread.</summary>
    public IEnumerable<Sentence> Trouble => _trouble is { } trouble ? [trouble] : [];

    public void Wrote(IReadOnlyList<IpvsOperation> operations, Instant now)
    {
        foreach (var operation in operations)
        {
            _changed.Add(operation.ServiceKey);
            if (operation is DeleteDestination or DeleteService)
                _quietAt = now + ExpiryWalk;
            else if (((operation as EditDestination)?.Destination ?? (operation as AddDestination)?.Destination) is { } server)
                _weightless.Remove((operation.ServiceKey, server.Key));
        }
    }

    /// <summary>Finds what other programs or an earlier process have left.</summary>
    public void Look(DeclaredServices services, IpvsTable table)
    {
        _weightless.IntersectWith(
            table.Services.SelectMany(entry => entry.Destinations.Where(d => d.Weight == 0), (entry, d) => (entry.Service.Key, d.Key)));
        _changed.UnionWith(
            from entry in table.Services
            where services.Find(entry.Service.Key) is { } declared && IsShared(declared) && Misplaced(declared, entry.Destinations).Any()
            select entry.Service.Key);
    }

    public void Align(DeclaredServices services, Instant now)
    {
        _changed.RemoveWhere(key => services.Find(key) is not { } declared || !IsShared(declared));
        _dueAt = _changed.Count == 0 ? Instant.Never : Instant.Min(_dueAt, now + LongestDelay);
        try
        {
            ResumeExpiry();
            if (now < Instant.Min(_quietAt, _dueAt))
                return;
            AddAgain([.. _changed.SelectMany(
                key => Misplaced(services.Find(key)!, ipvs.Destinations(key)), (key, server) => new AddDestination(key, server))]);
            _changed.Clear();
            (_dueAt, _trouble) = (Instant.Never, null);
        }
        catch (Exception e) when (e is KernelException or IOException or UnauthorizedAccessException)
        {
            var reason = (e as KernelException)?.Said ?? Sentence.Verbatim(e.Message);
            _trouble = $"mh may pick other real servers than on the other directors: {reason}";
        }
    }

    private static bool IsShared(DeclaredService declared) => declared.Service.Scheduler == "mh" && declared.Group.IsActiveActive();

    /// <summary>The fewest servers that give the order of the topology when they are added again.</summary>
    /// <param name="listed">As the kernel lists them: the newest first.</param>
    private IEnumerable<IpvsDestination> Misplaced(DeclaredService declared, IReadOnlyList<IpvsDestination> listed)
    {
        var positions = declared.Servers.Distinct().Index().ToDictionary(server => server.Item, server => server.Index);
        var wanted = listed.Where(d => d.Weight > 0).OrderBy(d => positions.GetValueOrDefault(d.Key, int.MaxValue))
            .ThenBy(d => IpvsCompiler.Endpoint(d.Key), StringComparer.Ordinal).ToList();
        var inPlace = listed.Reverse().Aggregate(0, (count, d) => count < wanted.Count && wanted[count].Key == d.Key ? count + 1 : count);
        return listed.Where(d => d.Weight == 0 && !_weightless.Contains((declared.Key, d.Key))).Concat(wanted.Skip(inPlace));
    }

    private void AddAgain(List<AddDestination> servers)
    {
        if (servers.Count == 0)
            return;
        try
        {
            PauseExpiry();
            var pairs = servers.SelectMany(add => new IpvsOperation[] { new DeleteDestination(add.Service, add.Destination.Key), add });
            if (ipvs.Apply([.. pairs]) is [var refusal, ..])
                throw refusal.Reason;
            _weightless.UnionWith(servers.Where(add => add.Destination.Weight == 0).Select(add => (add.Service, add.Destination.Key)));
        }
        finally
        {
            ResumeExpiry();
        }
    }

    /// <summary>A packet for an absent server is then only dropped. Without the note, a crash would leave the setting off.</summary>
    private void PauseExpiry()
    {
        if (settings.Read(ForwardingPlan.ExpireConnections) is null or "0")
            return;
        memory.Notes.ExpiryPaused = true;
        memory.Write();
        settings.Write(ForwardingPlan.ExpireConnections, "0");
    }

    private void ResumeExpiry()
    {
        if (!memory.Notes.ExpiryPaused)
            return;
        settings.Write(ForwardingPlan.ExpireConnections, "1");
        memory.Notes.ExpiryPaused = false;
    }
}
