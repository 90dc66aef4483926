using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>Starts, stops and monitors every resource that is neither VIP nor director. Callbacks may come on any thread.</summary>
public interface IProgramRunner
{
    /// <param name="done">Gets null once its status says that it runs, or why it did not start.</param>
    void Start(string group, Resource resource, Action<Sentence?> done);

    /// <summary>The first half of <see cref="Start"/>. <see cref="Confirm"/> or <see cref="Stop"/> has to follow.</summary>
    /// <param name="done">Gets null once its start program has succeeded, or why that failed.</param>
    void Launch(string group, Resource resource, Action<Sentence?> done);

    /// <param name="done">Gets null once its status says that it runs, or why not, when its start timeout is over at the latest.</param>
    void Confirm(string group, Resource resource, Action<Sentence?> done);

    /// <param name="done">Gets null once it has stopped for certain, or why that is not certain.</param>
    void Stop(string group, Resource resource, Action<Sentence?> done);

    /// <param name="done">Gets null, or why the step failed; before the answer to any later start or stop of the group.</param>
    void Migrate(MigrateGroup order, Action<Sentence?> done);

    /// <param name="done">Gets the resources that run; never called if a later probe or start of the group has cut this one short.</param>
    void Probe(ProbeGroup order, Action<IReadOnlyList<Resource>> done);

    /// <summary>Until it is stopped: calls back each time that it turns unhealthy.</summary>
    void Monitor(string group, Resource resource, Action<GroupFailure> failed);

    /// <summary>Also cuts a status call short. The next <see cref="Monitor"/> takes the resource for healthy.</summary>
    void EndMonitor(Resource resource);

    /// <summary>After a failed stop, and until the next one: probes it, and calls back once if it has stopped.</summary>
    void AwaitEnd(string group, Resource resource, Action ended);

    /// <summary>Withdraws a stop that has failed or not begun, if the resource still runs. It then needs <see cref="Monitor"/>.</summary>
    /// <param name="done">Gets false if its status says anything else; a resource without a status counts as running.</param>
    void Retain(string group, Resource resource, Action<bool> done);
}
