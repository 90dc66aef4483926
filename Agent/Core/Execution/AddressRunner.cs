using System.Collections.ObjectModel;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>
/// Starts and stops the consecutive VIPs of a group as one step. Steps that arrive while the keeper is busy with one are done together, so
/// many small groups cost about as much as one large group. Used by the loop's thread alone.
/// </summary>
/// <param name="onLoop">Runs something on the loop's thread later.</param>
/// <param name="lost">A VIP of a running group is gone and cannot be restored.</param>
internal sealed class AddressRunner(
    VipFilterControl vipFilter, IAddressKeeper keeper, Action<Action> onLoop, Action<GroupRun, Resource, GroupFailure> lost)
{
    private readonly Steps _starts = new();
    private readonly Steps _stops = new();

    /// <summary>A closed VIP may be on this host while another node owns it.</summary>
    private bool MayStaySet => vipFilter.IsComplete;

    public static Sentence NoCarrier(string name) => AddressPlace.TroubleOf(name, LinkState.NoCarrier)!;

    /// <summary>Finds the interfaces, puts the filter in place, adds the addresses, opens the filter and announces.</summary>
    public void Start(AddressStep step)
    {
        _starts.Add(step);
        NextStarts();
    }

    /// <summary>Adds VIPs behind the closed filter, where that is safe, so that their start only has to open it.</summary>
    public void Stage(IReadOnlyList<IpResource> vips, Action done) => keeper.Resolve(vips, places => onLoop(() =>
    {
        var addresses = places.Where(place => place.State == LinkState.Up).Select(place => place.Address!).ToList();
        vipFilter.BeginAdding();
        if (!_starts.IsIdle || vipFilter.Prepare(addresses) is not null || !MayStaySet)
        {
            End();
            return;
        }

        vipFilter.Stage(addresses.ConvertAll(address => address.Address));
        keeper.Stage(addresses, () => onLoop(End));

        void End()
        {
            vipFilter.EndAdding();
            done();
        }
    }));

    /// <summary>Removes the addresses; <see cref="Close"/> came before.</summary>
    public void Stop(AddressStep step)
    {
        _stops.Add(step);
        NextStops();
    }

    /// <summary>Nothing answers for the VIPs among these resources any more, and nothing announces them.</summary>
    public void Close(GroupRun run, IEnumerable<Resource> resources)
    {
        var addresses = run.AddressesOf(resources).ToList();
        keeper.Withdraw(addresses);
        vipFilter.Close(addresses.ConvertAll(a => a.Address), "stopped");
    }

    /// <summary>The addresses of these runs are set and open, by another process of this agent.</summary>
    public void Adopt(IReadOnlyList<GroupRun> runs)
    {
        var services = runs.SelectMany(run => run.Addresses.Keys.OfType<IpResource>().Select(resource => Service(run, resource))).ToList();
        foreach (var service in services)
            vipFilter.Adopt(service.Address.Address, service.Address.Interface);
        keeper.Adopt(services);
    }

    private void NextStarts()
    {
        if (_starts.Take() is { } steps)
            keeper.Resolve([.. steps.SelectMany(s => s.Resources)], resolved => onLoop(() => Add(steps, resolved)));
    }

    private void Add(List<AddressStep> steps, IReadOnlyList<AddressPlace> resolved)
    {
        var from = 0;
        foreach (var step in steps)
        {
            Place(step, [.. resolved.Skip(from).Take(step.Resources.Count)]);
            from += step.Resources.Count;
        }

        var going = steps.FindAll(s => s.Starting);
        var addresses = going.SelectMany(s => s.Addresses).ToList();
        vipFilter.BeginAdding();
        if (addresses.Count > 0 && vipFilter.Prepare(addresses) is { } trouble)
        {
            going.ForEach(s => s.Failure = (s.Resources[0], trouble));
            addresses.Clear();
        }

        keeper.Add(addresses, refusals => onLoop(() => Open(steps, refusals)));
    }

    private static void Place(AddressStep step, List<AddressPlace> resolved)
    {
        // After a hold, VIPs return even without their carrier, because a failed start would stop the services.
        if (resolved.Find(r => r.Address is null || (r.LacksCarrier && !step.Run.ResumesFromHold)) is { } bad)
        {
            step.Failure = (bad.Resource, bad.Trouble ?? NoCarrier(bad.Address!.Interface));
            step.WithoutCarrier = bad.Address?.Interface;
        }
        else if (step.Starting)
        {
            foreach (var one in resolved)
                step.Run.Addresses[one.Resource] = one.Address!;
        }
    }

    private void Open(List<AddressStep> steps, IReadOnlyDictionary<InterfaceAddress, Sentence> refusals)
    {
        steps.ForEach(s => s.FailIfRefused(refusals));
        var going = steps.FindAll(s => s.Starting);
        if (going.Count > 0 && vipFilter.OpenFor([.. going.SelectMany(s => s.Addresses).Select(a => a.Address)]) is { } refusal)
            going.ForEach(s => s.Failure = (s.Resources[0], refusal));
        else if (going.Count > 0)
            keeper.Serve([.. going.SelectMany(s => s.Resources.Select(resource => Service(s.Run, resource)))]);
        vipFilter.EndAdding();
        _starts.End(steps);
        NextStarts();
    }

    private void NextStops()
    {
        if (_stops.Take() is not { } steps)
            return;
        var addresses = steps.SelectMany(s => s.Addresses).ToList();
        if (addresses.Count >= ProbeGroup.ManyVips && MayStaySet && steps.TrueForAll(step => step.Run.RestartFrom is null
            && ProbeGroup.MayStage(step.Run.Resources)))
            keeper.RemoveSoon(addresses, () => onLoop(Closed));
        else
            Remove();

        void Remove() => keeper.Remove(addresses, refusals => onLoop(() => Removed(refusals)));

        // The filter closes at the end of the step that ordered the stop, so only now is it known whether the kernel obeyed.
        void Closed()
        {
            if (MayStaySet)
                Removed(ReadOnlyDictionary<InterfaceAddress, Sentence>.Empty);
            else
                Remove();
        }

        void Removed(IReadOnlyDictionary<InterfaceAddress, Sentence> refusals)
        {
            steps.ForEach(s => s.FailIfRefused(refusals));
            _stops.End(steps);
            NextStops();
        }
    }

    private AddressService Service(GroupRun run, IpResource resource) =>
        new(run.Addresses[resource], resource.ArpBurst, (error, missedAt) =>
            onLoop(() => lost(run, resource, new GroupFailure(run.Group, resource.Name, error) { WellAt = missedAt })));

    /// <summary>Steps of one kind that wait while a batch of them is under way.</summary>
    private sealed class Steps
    {
        private List<AddressStep> _waiting = [];
        private bool _underWay;

        public bool IsIdle => !_underWay && _waiting.Count == 0;

        public void Add(AddressStep step) => _waiting.Add(step);

        /// <summary>The next batch; null when one is under way or nothing waits.</summary>
        public List<AddressStep>? Take()
        {
            if (_underWay || _waiting.Count == 0)
                return null;
            (var batch, _waiting, _underWay) = (_waiting, [], true);
            return batch;
        }

        public void End(List<AddressStep> batch)
        {
            batch.ForEach(step => step.Done(step));
            _underWay = false;
        }
    }
}
