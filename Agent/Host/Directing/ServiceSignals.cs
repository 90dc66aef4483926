using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Signals;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>Tells when a virtual service has lost its last server besides its fallback, and when it has one again.</summary>
internal sealed class ServiceSignals(SignalLog log)
{
    private const string Part = "servers";

    public void Follow(DeclaredServices services, Instant now) =>
        log.Retire(key => key.Part == Part && services.Find(Subjects.Parse(key.Subject).Name) is null, now);

    /// <summary>The loop's next turn tells the change, together with those of other services.</summary>
    public void Sample(DeclaredService declared, IpvsServiceEntry entry, HealthMonitor health, Instant now)
    {
        var service = declared.Service;
        var key = new SignalKey(Signal.Works, log.Node, Subjects.Service(service.Name), Part);
        var taking = entry.Destinations.Where(one => one.Weight > 0);
        var hasServer = taking.Any(one => one.Key != declared.Fallback || declared.Servers.Contains(one.Key));
        if (hasServer || service.RealServers.Count == 0)
        {
            log.Note(key, SignalValue.Good, now, now);
            return;
        }

        // A service whose servers have never answered has had no clients to lose.
        var candidates = ServerHealth.Candidates(service).ToList();
        var sinceServed = candidates.Count == 0 ? TimeSpan.Zero : candidates.Min(server => health.SincePassed(service, server));
        if (sinceServed is not { } age)
            return;
        var words = Sentence.Text($"No real server of {service.Name} takes clients on {log.Node}.");
        log.Note(key, SignalValue.Bad, now - age, now, words);
    }
}
