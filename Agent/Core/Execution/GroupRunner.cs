using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>What the runner needs of those around it.</summary>
/// <param name="OnLoop">Runs something on the loop's thread later.</param>
/// <param name="Answer">An input for the core, from the loop's thread.</param>
/// <param name="Directing">A group's tables are to be held (true) or may go.</param>
public sealed record RunnerPorts(Action<Action> OnLoop, Action<NodeInput> Answer, Action<string, bool> Directing)
{
    /// <value>Must not block.</value>
    public Action<ServedVips> Serving { get; init; } = _ => { };

    /// <value>Records what a group with a service runs now, for an agent that follows a crash. Must not block.</value>
    public Action<Group> Running { get; init; } = _ => { };

    /// <value>Runs a group's awaited hooks. Calls back from any thread when they have ended or that time is over. Must not block.</value>
    public Action<string, TimeSpan, Action> AwaitHooks { get; init; } = (_, _, done) => done();
}

/// <summary>
/// Carries out ChangeGroup and StopGroup: resources left to right, right to left, consecutive VIPs as one step; the filter on
/// the loop's own thread, addresses on the keeper's, programs on a thread for each group. Used by the loop's thread alone.
/// </summary>
public sealed partial class GroupRunner(
    ILease lease, VipFilterControl vipFilter, IAddressKeeper keeper, IProgramRunner programs, RunnerPorts ports)
{
    private readonly Dictionary<string, GroupRun> _runs = new(StringComparer.Ordinal);
    private AddressRunner? _vips;

    private AddressRunner Vips => _vips ??= new AddressRunner(vipFilter, keeper, ports.OnLoop, Failed);

    public void Change(ChangeGroup order)
    {
        if (order.Change is GroupChange.Acquire { LeaseEnd: var leaseEnd })
            lease.End = Instant.Max(lease.End, leaseEnd);
        switch (order.Change, _runs.GetValueOrDefault(order.Group))
        {
            case (GroupChange.Resume, { Phase: RunPhase.Held } run):
                ResumeHeld(run, order);
                break;
            case (GroupChange.Start, null) or (GroupChange.Resume, { Change: GroupChange.Resume }):
                Start(order);
                break;
            case (GroupChange.Append append, { Phase: RunPhase.Started, Change: null } run):
                Append(run, order.Attempt, append);
                break;
            case (GroupChange.Restart restart, { Phase: RunPhase.Started } run):
                run.BeginChange(order.Attempt, restart);
                StopFrom(run, Math.Min(run.Started, restart.From));
                Advance(run);
                break;
            case (GroupChange.Resize resize, { } run):
                Resize(run, order.Attempt, resize);
                break;
            case (GroupChange.Resize, null): // the change that it overtakes has failed
                ports.Answer(new GroupResult(order.Group, order.Attempt, GroupState.Stopped));
                break;
            case (GroupChange.Acquire, not null):
                ports.Answer(
                    new GroupResult(order.Group, order.Attempt, GroupState.Failed, Error: $"the group is still being stopped here"));
                break;
            default:
                ports.Answer(new GroupResult(order.Group, order.Attempt, GroupState.Failed, Error: $"the group does not run here"));
                break;
        }
    }

    /// <summary>An earlier incarnation left its services running. Its other resources wait for an order.</summary>
    public void Find(Group group)
    {
        if (!group.Resources.Any(r => r.EndsWithLease))
        {
            Adopt([(group, 0)]);
            return;
        }

        _runs.Add(group.Name, new GroupRun(group.Name, group.Resources)
        {
            Phase = RunPhase.Started,
            Started = group.Resources.Count,
            Change = new GroupChange.Resume(group.Resources, Instant.Past),
        });
    }

    /// <summary>Any of its resources may run. The core orders the stop.</summary>
    public void FindUnstopped(Group group)
    {
        _runs.Add(group.Name, new GroupRun(group.Name, group.Resources) { Phase = RunPhase.Blocked, Started = group.Resources.Count });
    }

    /// <summary>Continues where another process of this agent has stopped: addresses, filter and services stay as they are.</summary>
    public void TakeOver(NodeHandover handover, ClusterTopology topology)
    {
        lease.End = handover.LeaseEnd;
        Adopt([.. from given in handover.Groups
                  where given.State == GroupState.Started
                  let running = given.RunsAs ?? topology.Groups.FirstOrDefault(declared => declared.Name == given.Group)
                  where running is not null
                  select (running, given.Attempt)]);
    }

    public void Renew(RenewLease renewal)
    {
        if (!vipFilter.Renew(renewal.End))
            ports.Answer(new FilterExpired());
    }

    private void Adopt(IReadOnlyList<(Group Group, uint Attempt)> groups)
    {
        var found = keeper.Locate([.. groups.SelectMany(g => g.Group.Resources.OfType<IpResource>()).Where(vip => !vip.OnEveryMember)]);
        var runs = new List<GroupRun>();
        foreach (var (group, attempt) in groups)
        {
            var run = new GroupRun(group.Name, group.Resources)
            {
                Attempt = attempt,
                Phase = RunPhase.Started,
                Started = group.Resources.Count,
                HasStarted = true,
            };
            _runs.Add(group.Name, run);
            runs.Add(run);
            foreach (var resource in group.Resources.OfType<IpResource>().Where(found.ContainsKey))
                run.Addresses[resource] = found[resource];
            if (group.Resources.Any(r => r is DirectorResource))
                ports.Directing(group.Name, true);
            Monitor(run);
        }

        Vips.Adopt(runs);
        runs.ForEach(run => ports.Serving(run.Served(run.Started) with { Adopted = true }));
    }

    public void Stop(StopGroup order)
    {
        if (!_runs.TryGetValue(order.Group, out var run))
        {
            ports.Answer(new GroupResult(order.Group, order.Attempt, GroupState.Stopped));
            return;
        }

        run.Attempt = order.Attempt;
        StopAll(run, failure: null);
        Advance(run);
    }

    public void Migrate(MigrateGroup order) =>
        programs.Migrate(order, error => ports.OnLoop(() => ports.Answer(new MigrationResult(order, error))));

    public void Probe(ProbeGroup order)
    {
        if (order.Stages.Count > 0)
            Vips.Stage(order.Stages, () => ports.Answer(new ProbeResult(order, [])));
        else
            programs.Probe(order, found => ports.OnLoop(() => ports.Answer(new ProbeResult(order, found))));
    }

    public void Announce(string group)
    {
        if (_runs.TryGetValue(group, out var run))
            keeper.Announce([.. run.Addresses.Values]);
    }

    private void Start(ChangeGroup order)
    {
        var run = _runs[order.Group] = new GroupRun(order.Group, ((GroupChange.Acquire)order.Change).Resources)
        {
            Attempt = order.Attempt,
            Change = order.Change,
            AwaitsHooks = order.HookWait is not null,
        };
        if (order.HookWait is { } longest)
            ports.AwaitHooks(run.Group, longest, () => ports.OnLoop(() => HooksEnded(run)));
        else
            Advance(run);
    }

    private void HooksEnded(GroupRun run)
    {
        run.AwaitsHooks = false;
        if (_runs.GetValueOrDefault(run.Group) == run)
            Advance(run);
    }

    private void Advance(GroupRun run)
    {
        while (!run.Busy && run is not { Phase: RunPhase.Starting, AwaitsHooks: true })
        {
            switch (run.Phase)
            {
                case RunPhase.Starting when run.Started < run.Goal:
                    StartOne(run, run.Resources[run.Started]);
                    break;
                case RunPhase.Starting when run.Started > run.Goal:
                    StopFrom(run, run.Goal);
                    break;
                case RunPhase.Starting when run.Unconfirmed is [var launched, ..]:
                    Confirm(run, launched);
                    break;
                case RunPhase.Starting:
                    AllStarted(run);
                    return;
                case RunPhase.Holding:
                    HoldNext(run);
                    break;
                case RunPhase.Stopping when run.Change is GroupChange.Resume:
                    // Services that were left running may stand beyond the point at which this start ended.
                    (run.Started, run.Change) = (run.Resources.Count, null);
                    break;
                case RunPhase.Stopping when run.MaySkipStop:
                    TakeBack(run, run.Resources[run.Started - 1]);
                    break;
                case RunPhase.Stopping when run.Started > (run.RestartFrom ?? 0):
                    StopOne(run, run.Resources[run.Started - 1]);
                    break;
                case RunPhase.Stopping when run.RestartFrom is not null:
                    (run.Phase, run.RestartFrom, run.TakesBack) = (RunPhase.Starting, null, false);
                    break;
                case RunPhase.Stopping:
                    _runs.Remove(run.Group);
                    ports.Answer(run.Failure is var (resource, error)
                        ? new GroupResult(run.Group, run.Attempt, GroupState.Failed, resource, error)
                        : new GroupResult(run.Group, run.Attempt, GroupState.Stopped));
                    return;
                default:
                    return;
            }
        }
    }

    private void AllStarted(GroupRun run)
    {
        var result = new GroupResult(run.Group, run.Attempt, GroupState.Started, run.Failure?.Resource, run.Failure?.Error);
        run.Resources = run.Change is GroupChange.Resize resize ? [.. run.Resources.Take(resize.To)] : run.Resources;
        (run.Phase, run.Change, run.Failure, run.HasStarted) = (RunPhase.Started, null, null, true);
        ports.Serving(run.Served(run.Started));
        Monitor(run);
        ports.Answer(result with { Running = run.Started });
        if (run.FailedMeanwhile is { } failure && run.Resources.Take(run.Started).Any(resource => resource.Name == failure.Resource))
            ports.Answer(failure);
        run.FailedMeanwhile = null;
    }

    private void StartOne(GroupRun run, Resource resource)
    {
        run.Busy = true;
        switch (resource)
        {
            case IpResource { OnEveryMember: true }: // it needs neither the lease nor the filter, and is announced through Serving
                StartEnded(run, resource, null, Consecutive(run.Resources.Take(run.Goal).Skip(run.Started)).Count);
                break;
            case IpResource:
                Vips.Start(new AddressStep(run, Consecutive(run.Resources.Take(run.Goal).Skip(run.Started)), AddressesStarted));
                break;
            case DirectorResource:
                ports.Directing(run.Group, true);
                StartEnded(run, resource, null);
                break;
            case { OnEveryMember: false }
                when run.Change is GroupChange.Resume && !(run.ResumesFromHold && GroupServices.IsNetwork(resource)):
                StartEnded(run, resource, null);
                break;
            // An OCF agent's status call is slow, so the next resource need not wait for it. But nothing may start on an unconfirmed disk.
            case OcfResource { Promotable: not true } when !run.HasStarted && run.Started + 1 < run.Goal
                && !resource.Has(ResourceTraits.HoldsData):
                run.Unconfirmed.Add(resource);
                programs.Launch(run.Group, resource, error => ports.OnLoop(() => StartEnded(run, resource, error)));
                break;
            default:
                programs.Start(run.Group, resource, error => ports.OnLoop(() => StartEnded(run, resource, error)));
                break;
        }
    }

    private void Confirm(GroupRun run, Resource launched)
    {
        run.Busy = true;
        run.Unconfirmed.RemoveAt(0);
        programs.Confirm(run.Group, launched, error => ports.OnLoop(() =>
        {
            run.Busy = false;
            // A resize may have begun to stop later resources meanwhile, and the start would then go on without this one.
            if (error is not null && (run.Phase == RunPhase.Starting || run.IndexOf(launched) < run.RestartFrom))
                FailStart(run, launched, error, from: run.IndexOf(launched));
            Advance(run);
        }));
    }

    private static List<IpResource> Consecutive(IEnumerable<Resource> resources) =>
        [.. resources.TakeWhile(r => r is IpResource).Cast<IpResource>()];

    private void AddressesStarted(AddressStep step)
    {
        if (step.WithoutCarrier is { } name)
            _withoutCarrier.Add((step.Run.Group, name));
        if (step.Starting)
            ports.Serving(step.Run.Served(step.Run.Started + step.Resources.Count));
        StartEnded(step.Run, step.Failure?.Resource ?? step.Resources[0], step.Failure?.Error, step.Resources.Count);
    }

    // What failed is stopped with the rest: a start that failed half way may have left something.
    private void StartEnded(GroupRun run, Resource resource, Sentence? error, int count = 1)
    {
        run.Busy = false;
        run.Started += count;
        if (error is not null && run.Phase == RunPhase.Starting)
            FailStart(run, resource, error, from: run.Started - count);
        Advance(run);
    }

    /// <param name="from">The first resource of the step that failed. Its addresses before the failed one start again.</param>
    private void FailStart(GroupRun run, Resource resource, Sentence error, int from)
    {
        var failed = run.IndexOf(resource);
        if (failed < Math.Min(run.Required, run.Goal))
        {
            if (run.Resources.Any(one => one is PrimaryResource))
                ports.Answer(new StartAbandoned(run.Group, resource.Name));
            StopAll(run, (resource.Name, error));
            return;
        }

        if (failed < run.Goal) // otherwise it is leaving the group anyway
            (run.Failure, run.Goal) = ((resource.Name, error), failed);
        StopFrom(run, Math.Min(from, run.Goal));
    }

    private void StopAll(GroupRun run, (string Resource, Sentence Error)? failure)
    {
        Vips.Close(run, run.Resources);
        ports.Serving(run.Served(0));
        (run.Phase, run.RestartFrom, run.Failure, run.Untouched) = (RunPhase.Stopping, null, failure, 0);
    }

    /// <summary>The resources from this one on stop. Those of them that are wanted then start again.</summary>
    private void StopFrom(GroupRun run, int from)
    {
        from = Math.Min(from, run.RestartFrom ?? from);
        Vips.Close(run, run.Resources.Skip(from));
        ports.Serving(run.Served(Math.Min(from, run.Started)));
        (run.Phase, run.RestartFrom, run.Untouched) = (RunPhase.Stopping, from, Math.Min(run.Untouched, from));
    }

    private void StopOne(GroupRun run, Resource resource)
    {
        run.Busy = true;
        run.Unconfirmed.Remove(resource);
        switch (resource)
        {
            case IpResource { OnEveryMember: true }:
                StopEnded(run, resource, null, Consecutive(run.Resources.Take(run.Started).Skip(run.RestartFrom ?? 0).Reverse()).Count);
                break;
            case IpResource:
                Vips.Stop(new AddressStep(
                    run, Consecutive(run.Resources.Take(run.Started).Skip(run.RestartFrom ?? 0).Reverse()), AddressesStopped));
                break;
            case DirectorResource:
                ports.Directing(run.Group, false);
                StopEnded(run, resource, null);
                break;
            default:
                programs.Stop(run.Group, resource, error => ports.OnLoop(() => StopEnded(run, resource, error)));
                break;
        }
    }

    private void AddressesStopped(AddressStep step) =>
        StopEnded(step.Run, step.Failure?.Resource ?? step.Resources[0], step.Failure?.Error, step.Resources.Count);

    private void StopEnded(GroupRun run, Resource resource, Sentence? error, int count = 1)
    {
        run.Busy = false;
        if (error is null || run.MaySkipStop)
        {
            for (var i = 0; error is null && i < count; i++)
                run.Addresses.Remove(run.Resources[--run.Started]);
            Advance(run);
            return;
        }

        run.Phase = RunPhase.Blocked;
        ports.Answer(new GroupResult(run.Group, run.Attempt, GroupState.Blocked, resource.Name, error) { Running = run.RestartFrom });
        var ended = new ResourceEnded(run.Group, run.Attempt);
        if (resource is not IpResource)
            programs.AwaitEnd(run.Group, resource, () => ports.OnLoop(() => ports.Answer(ended)));
    }

    private void Monitor(GroupRun run)
    {
        foreach (var resource in run.Resources.Take(run.Started))
        {
            if (resource is not (IpResource or DirectorResource))
                programs.Monitor(run.Group, resource, failure => ports.OnLoop(() => Failed(run, resource, failure)));
        }

        if (run.Resources.Take(run.Started).Any(resource => !resource.EndsWithLease))
            ports.Running(new Group { Name = run.Group, Resources = [.. run.Resources.Take(run.Started)] });
    }

    private void Failed(GroupRun run, Resource resource, GroupFailure failure)
    {
        if (run.Addresses.TryGetValue(resource, out var address))
            _withoutCarrier.Add((run.Group, address.Interface));
        if (_runs.GetValueOrDefault(run.Group) != run || !run.InService(resource))
            return;
        if (run.Phase is RunPhase.Started or RunPhase.Blocked)
            ports.Answer(failure);
        else
            run.FailedMeanwhile ??= failure;
    }
}
