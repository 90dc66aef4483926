using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>One group being started, running, or being stopped here: the resources it was started with, whatever a newer revision says.</summary>
internal sealed class GroupRun(string group, IReadOnlyList<Resource> resources)
{
    public string Group { get; } = group;

    public IReadOnlyList<Resource> Resources { get; set; } = resources;

    /// <summary>Addresses as they were set, by resource.</summary>
    public Dictionary<Resource, InterfaceAddress> Addresses { get; } = new(ReferenceEqualityComparer.Instance);

    /// <summary>Those that the last hold removed. They are to return, so their carriers still matter.</summary>
    public IReadOnlyList<KeyValuePair<Resource, InterfaceAddress>> HeldAddresses { get; set; } = [];

    public uint Attempt { get; set; }

    public RunPhase Phase { get; set; }

    /// <summary>What is under way, is blocked or, for services that were left running, waits for its order.</summary>
    public GroupChange? Change { get; set; }

    public bool HasStarted { get; set; }

    public bool ResumesFromHold => HasStarted && Change is GroupChange.Resume;

    /// <summary>Resources below it are started.</summary>
    public int Started { get; set; }

    /// <summary>Started resources whose status has not yet shown that they run. The start ends only when none is left.</summary>
    public List<Resource> Unconfirmed { get; } = [];

    /// <summary>While stopping: the resource from which on all are started again; null: everything stops.</summary>
    public int? RestartFrom { get; set; }

    /// <summary>How many resources are to run when the start ends.</summary>
    public int Goal { get; set; } = resources.Count;

    /// <summary>A failed start of one of so many resources stops the whole group. Those beyond were appended.</summary>
    public int Required { get; set; } = int.MaxValue;

    /// <summary>Resources that were leaving are wanted again, so those that still run need not stop.</summary>
    public bool TakesBack { get; set; }

    /// <summary>All that is left to stop is wanted again.</summary>
    public bool MaySkipStop => TakesBack && Started > RestartFrom && Started <= Goal;

    /// <summary>A worker has one of its resources in hand.</summary>
    public bool Busy { get; set; }

    /// <summary>No resource starts yet. A stop does not wait for that.</summary>
    public bool AwaitsHooks { get; set; }

    /// <summary>What made the start fail.</summary>
    public (string Resource, Sentence Error)? Failure { get; set; }

    /// <summary>How many resources keep running while those after them are appended or restarted.</summary>
    public int Untouched { get; set; }

    /// <summary>
    /// A resource failed while others were being started. That is reported only once, so it is passed on when the start ends.
    /// </summary>
    public GroupFailure? FailedMeanwhile { get; set; }

    public IEnumerable<InterfaceAddress> AddressesOf(IEnumerable<Resource> some) =>
        some.Select(resource => Addresses.GetValueOrDefault(resource)).OfType<InterfaceAddress>();

    /// <summary>-1: that instance is not, or no longer, part of the group.</summary>
    public int IndexOf(Resource resource)
    {
        for (var i = 0; i < Resources.Count; i++)
        {
            if (ReferenceEquals(Resources[i], resource))
                return i;
        }

        return -1;
    }

    /// <summary>Begins a change of a started group. What runs now keeps running if an appended resource fails.</summary>
    public void BeginChange(uint attempt, GroupChange change) =>
        (Attempt, Change, Phase, Required, Untouched, Goal) = (attempt, change, RunPhase.Starting, Started, Started, Resources.Count);

    /// <summary>The VIPs among so many of its first resources.</summary>
    public ServedVips Served(int count) => new(Group, [.. Resources.Take(count).OfType<IpResource>()], HasStarted);

    public Resource? TrackedVipOn(string name)
    {
        var vips = ResumesFromHold ? HeldAddresses : Addresses.Where(vip => InService(vip.Key));
        return vips.FirstOrDefault(vip => vip.Value.Interface == name && vip.Key is not IpResource { TrackCarrier: false }).Key;
    }

    public bool InService(Resource resource) => (Phase == RunPhase.Started && Resources.Take(Started).Contains(resource))
        || (Phase == RunPhase.Starting && Addresses.ContainsKey(resource))
        || Resources.Take(Untouched).Contains(resource);
}

internal enum RunPhase
{
    Starting,
    Started,
    Stopping,

    /// <summary>Its VIPs and routes are being removed, and its services stay.</summary>
    Holding,
    Held,

    /// <summary>A stop failed; the next order to stop tries again.</summary>
    Blocked,
}
