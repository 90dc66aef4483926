using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation.Databases;

/// <summary>The programs of a machine with a database: its copy runs the clone and the role, and any other is an ordinary one.</summary>
internal sealed class ProgramsBesideCopy(SimulatedCopy copy, IProgramRunner others) : IProgramRunner
{
    public void Start(string group, Resource resource, Action<Sentence?> done) => Of(resource).Start(group, resource, done);

    public void Launch(string group, Resource resource, Action<Sentence?> done) => Of(resource).Launch(group, resource, done);

    public void Confirm(string group, Resource resource, Action<Sentence?> done) => Of(resource).Confirm(group, resource, done);

    public void Stop(string group, Resource resource, Action<Sentence?> done) => Of(resource).Stop(group, resource, done);

    public void Migrate(MigrateGroup order, Action<Sentence?> done) => others.Migrate(order, done);

    public void Probe(ProbeGroup order, Action<IReadOnlyList<Resource>> done) =>
        copy.Probe(order with { Resources = [.. order.Resources.Where(IsDatabase)] }, done);

    public void Monitor(string group, Resource resource, Action<GroupFailure> failed) => Of(resource).Monitor(group, resource, failed);

    public void EndMonitor(Resource resource) => Of(resource).EndMonitor(resource);

    public void AwaitEnd(string group, Resource resource, Action ended) => Of(resource).AwaitEnd(group, resource, ended);

    public void Retain(string group, Resource resource, Action<bool> done) => Of(resource).Retain(group, resource, done);

    private static bool IsDatabase(Resource resource) => resource is OcfResource or PrimaryResource;

    private IProgramRunner Of(Resource resource) => IsDatabase(resource) ? copy : others;
}
