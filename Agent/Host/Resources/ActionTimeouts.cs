using System.Collections.Concurrent;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources;

/// <summary>
/// The timeouts of a resource's next action. They come from the latest revision, whichever one it was started with. Safe from any thread.
/// </summary>
public sealed class ActionTimeouts(Func<ClusterTopology?> topology)
{
    /// <summary>Beyond this many, the resources that are no longer declared are forgotten.</summary>
    private const int MostRemembered = 4_096;

    /// <summary>A resource that a revision removes stops with the timeouts that it had last.</summary>
    private readonly ConcurrentDictionary<(string Name, string Identity), Resource> _lastDeclared = new();

    /// <value>The folder of all OCF agents.</value>
    public string OcfRoot { get; init; } = KindSurroundings.DefaultOcfRoot;

    private IEnumerable<Resource> Services => (topology()?.Groups ?? []).SelectMany(group => group.Resources).Where(r => !r.EndsWithLease);

    /// <summary>With each revision.</summary>
    public void Follow()
    {
        if (_lastDeclared.Count > MostRemembered)
            _lastDeclared.Clear();
        foreach (var service in Services)
            _lastDeclared[(service.Name, service.Identity)] = service;
    }

    /// <summary>The resource as it runs, with the timeouts that are declared for it now.</summary>
    public T Declared<T>(T running)
        where T : Resource
    {
        var declared = Services.FirstOrDefault(service => service.Name == running.Name && service.Identity == running.Identity)
            ?? _lastDeclared.GetValueOrDefault((running.Name, running.Identity), running);
        return running with
        {
            StartTimeoutMs = declared.StartTimeoutMs,
            StopTimeoutMs = declared.StopTimeoutMs,
            MonitorTimeoutMs = declared.MonitorTimeoutMs,
        };
    }

    /// <summary>The same, with its own times for those that are omitted. It may wait for systemctl or the OCF agent.</summary>
    public T InForce<T>(T running)
        where T : Resource
    {
        var declared = Declared(running);
        if (declared is { StartTimeoutMs: not ResourceTimeouts.OmittedMs, StopTimeoutMs: not ResourceTimeouts.OmittedMs })
            return declared;
        var (start, stop) = OwnTimes(declared);
        return declared with
        {
            StartTimeoutMs = ResourceTimeouts.StartMs(declared, start),
            StopTimeoutMs = ResourceTimeouts.StopMs(declared, stop),
        };
    }

    private (TimeSpan? Start, TimeSpan? Stop) OwnTimes(Resource resource)
    {
        if (resource is OcfResource agent)
            return Advice(agent, "start", "stop");
        if (resource is PrimaryResource role && CloneOf(role) is { } clone)
            return Advice(clone, "promote", "demote");
        if (ResourceKinds.Support(resource).Unit is not { } name)
            return default;
        var unit = UnitTimeouts.Of(name);
        if (resource is SystemdResource)
            unit ??= UnitTimeouts.Assumed;
        return (unit?.Start, unit?.Stop);
    }

    private OcfResource? CloneOf(PrimaryResource role) =>
        Services.Concat(_lastDeclared.Values).OfType<OcfResource>().FirstOrDefault(clone => clone.Name == role.Of);

    private (TimeSpan? Start, TimeSpan? Stop) Advice(OcfResource agent, string start, string stop)
    {
        var metadata = MetadataCache.OfOcf(OcfRoot, agent.Provider, agent.Type, CancellationToken.None).Metadata;
        return (Of(start), Of(stop));

        TimeSpan? Of(string action) => metadata?.TimeoutMs(action) is { } ms ? TimeSpan.FromMilliseconds(ms) : null;
    }
}
