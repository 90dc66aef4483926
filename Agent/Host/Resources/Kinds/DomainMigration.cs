using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>
/// The steps of a live migration. The copy arrives paused and marked, and only <see cref="Resume"/> lets it run. So whatever is
/// interrupted
/// here, at most one copy runs. Each step answers null, or why it failed.
/// </summary>
internal sealed class DomainMigration(VmResource resource)
{
    private TimeSpan Brief => TimeSpan.FromMilliseconds(resource.MonitorTimeoutMs);

    /// <summary>On the source. After a failure the machine keeps running here.</summary>
    public Sentence? Send(string node, CancellationToken cancellation)
    {
        var target = LiveMigration.TargetUri(resource, node);
        var domain = new Domain(resource, TimeSpan.FromMilliseconds(resource.MigrateTimeoutMs ?? LiveMigration.DefaultTimeoutMs),
            cancellation);
        // Otherwise the memory would go to the target's host name, and not over the network that the URI chose.
        string[] data = resource.MigrationUri is not null && Uri.TryCreate(target, UriKind.Absolute, out var uri) && uri.Host.Length > 0
            ? ["--migrateuri", "tcp://" + uri.Host]
            : [];
        var refusal =
            Domain.Refusal(domain.Do("metadata", "--live", "--uri", Domain.MigrationMark, "--key", "cp", "--set", "<migrating/>"))
            ?? Domain.Refusal(domain.Do("migrate", ["--live", "--suspend", "--auto-converge", "--desturi", target, .. data]));
        if (refusal is not null)
            Recover();
        return refusal;
    }

    /// <summary>On the target, once the source has said that this copy is complete and the only one.</summary>
    public Sentence? Resume()
    {
        var domain = new Domain(resource, TimeSpan.FromMilliseconds(resource.StartTimeoutMs));
        var refusal = Domain.Refusal(domain.Do("resume"));
        if (refusal is not null && Renamed(domain, default) is { } renamed)
            (domain, refusal) = (renamed, Domain.Refusal(renamed.Do("resume")));
        if (refusal is null)
            domain.Unmark();
        return refusal;
    }

    /// <summary>On the target, after any other end. A copy that stays does no harm, and the next start here destroys it.</summary>
    public Sentence? Discard(CancellationToken cancellation)
    {
        var domain = new Domain(resource, Brief, cancellation);
        domain = Renamed(domain, cancellation) ?? domain;
        return domain.State().Defunct ? Domain.Refusal(domain.Do("destroy")) : null;
    }

    /// <summary>The copy arrives under today's name. This node may remember another, from when the machine last ran here.</summary>
    private Domain? Renamed(Domain remembered, CancellationToken cancellation)
    {
        if (remembered.State().Word.Condition is not ResourceCondition.Stopped)
            return null;
        remembered.ForgetName();
        var current = new Domain(resource, Brief, cancellation);
        return current.Name == remembered.Name ? null : current;
    }

    /// <summary>A virsh that was ended leaves the job running, or the machine paused after its last page.</summary>
    private void Recover()
    {
        var domain = new Domain(resource, Brief);
        domain.Do("domjobabort");
        domain.Unmark(); // libvirt holds this back until the job has ended
        if (domain.Do("domstate").Output.Trim() == "paused")
            domain.Do("resume");
    }
}
