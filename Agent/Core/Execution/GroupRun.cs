using ClusterPortal.Agent.Core.Model;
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

    public uint Attempt { get; set; }

    public RunPhase Phase { get; set; }

    /// <summary>Resources below it are started.</summary>
    public int Started { get; set; }

    /// <summary>While stopping: the resource from which on all are started again; null: everything stops.</summary>
    public int? RestartFrom { get; set; }

    /// <summary>The resources from <see cref="RestartFrom"/> on leave the group instead.</summary>
    public bool Trims { get; set; }

    /// <summary>An earlier incarnation left its services running: they are not started, nor is anything else yet.</summary>
    public bool LeftRunning { get; set; }

    /// <summary>A worker has one of its resources in hand.</summary>
    public bool Busy { get; set; }

    /// <summary>What made the start fail.</summary>
    public (string Resource, string Error)? Failure { get; set; }

    /// <summary>How many resources keep running while those after them are appended or restarted.</summary>
    public int Untouched { get; set; }

    /// <summary>
    /// A resource failed while others were being started. That is reported only once, so it is passed on when the start ends.
    /// </summary>
    public GroupFailure? FailedMeanwhile { get; set; }

    public IEnumerable<InterfaceAddress> AddressesOf(IEnumerable<Resource> some) =>
        some.Select(resource => Addresses.GetValueOrDefault(resource)).OfType<InterfaceAddress>();

    public bool InService(Resource resource) => Phase == RunPhase.Started
        || (Phase == RunPhase.Starting && Addresses.ContainsKey(resource))
        || Resources.Take(Untouched).Contains(resource);
}

internal enum RunPhase
{
    Starting,
    Started,
    Stopping,

    /// <summary>A stop failed; the next order to stop tries again.</summary>
    Blocked,
}
