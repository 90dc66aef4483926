using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>Consecutive VIPs of one group that are started or stopped together.</summary>
/// <param name="done">Called on the loop's thread, whatever the outcome.</param>
internal sealed class AddressStep(GroupRun run, IReadOnlyList<IpResource> resources, Action<AddressStep> done)
{
    public GroupRun Run => run;

    public IReadOnlyList<IpResource> Resources => resources;

    public Action<AddressStep> Done => done;

    public IEnumerable<InterfaceAddress> Addresses => run.AddressesOf(resources);

    public (Resource Resource, Sentence Error)? Failure { get; set; }

    /// <summary>The interface whose missing carrier is the failure.</summary>
    public string? WithoutCarrier { get; set; }

    /// <summary>Nothing has failed, and no stop has overtaken the start.</summary>
    public bool Starting => Failure is null && run.Phase == RunPhase.Starting;

    public void FailIfRefused(IReadOnlyDictionary<InterfaceAddress, Sentence> refusals)
    {
        if (refusals.Count == 0)
            return;
        foreach (var resource in resources)
        {
            if (run.Addresses.TryGetValue(resource, out var address) && refusals.TryGetValue(address, out var refusal))
                Failure ??= (resource, refusal);
        }
    }
}
