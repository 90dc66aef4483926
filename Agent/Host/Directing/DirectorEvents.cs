using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>Tells what happens to the table. Of many alike at once the first are told.</summary>
internal sealed class DirectorEvents(EventLog events)
{
    private const int AtOnce = 10;

    public void Refused(IEnumerable<IpvsRefusal> refusals)
    {
        foreach (var refusal in refusals.Take(AtOnce))
            events.Emit(EventKind.TableRefused, EventSeverity.Error,
                ("operation", Sentence.Text(TableText.Describe(refusal.Operation))), ("reason", Sentence.Text(refusal.Reason.Said)));
    }

    public void Found(TableFindings findings)
    {
        foreach (var what in findings.Repaired.Take(AtOnce))
            events.Emit(EventKind.TableDrift, EventSeverity.Warning, ("what", Sentence.Text(what)));
        foreach (var what in findings.Adopted.Take(AtOnce))
            events.Emit(EventKind.TableAdopted, EventSeverity.Info, ("what", Sentence.Text(what)));
        Refused(findings.Refused);
    }

    public void Changed(DeclaredService declared, IpvsServiceEntry? before, IpvsServiceEntry after)
    {
        if (before is null)
            return;
        foreach (var change in TableChanges.Between(declared, before, after))
            events.Emit(change.Kind, change.Kind is EventKind.ServerAdded or EventKind.FallbackOff ? EventSeverity.Info : EventSeverity.Warning, change.Data);
    }

    public void Drained(IEnumerable<Drained> drained)
    {
        foreach (var (service, server, reason) in drained)
            events.Emit(EventKind.ServerDrained, EventSeverity.Info, ("service", service.Service.Name), ("server", IpvsCompiler.Endpoint(server)), ("reason", reason));
    }

    public void Repaired(IEnumerable<Sentence> settings)
    {
        foreach (var what in settings)
            events.Emit(EventKind.SettingRepaired, EventSeverity.Warning, ("what", Sentence.Text(what)));
    }

    public void Started(IEnumerable<IpvsSyncDaemon> daemons)
    {
        foreach (var daemon in daemons)
            events.Emit(EventKind.SyncDaemonStarted, EventSeverity.Info, ("role", daemon.State.ToString().ToLowerInvariant()), ("interface", daemon.Interface));
    }
}
