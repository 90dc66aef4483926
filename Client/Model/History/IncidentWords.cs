using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.History;

/// <summary>What the list and the export say about an incident.</summary>
public static class IncidentWords
{
    public static string CauseName(this IStringLocalizer words, OutageCause cause) => cause switch
    {
        { Code: EventKind.NodeStoodStill } => words.Word("Cause", cause.Code),
        { MoveCause: { } move } => words.Word("Cause", move),
        { Code: ProblemCode.ServiceDead } => words.Say("Incident_NoServer"),
        { Code: ProblemCode.ServerDown } => words.Say("Incident_ServerDown"),
        { Code: EventKind.NetworkPaused } => words.Say("Incident_NetworkPause"),
        { Code: OutageCause.Probe } => words.Say("Incident_NoAnswer"),
        _ => words.Say("Incident_Outage"),
    };

    public static string Affected(Incident incident, int mostNamed)
    {
        var names = incident.Groups.Union(incident.Services, StringComparer.Ordinal).ToList();
        var first = string.Join(", ", names.Take(mostNamed));
        return names.Count > mostNamed ? $"{first} (+{Ages.Count(names.Count - mostNamed)})" : first;
    }

    public static string After(this IStringLocalizer words, PrecedingChange? change) => change switch
    {
        null => "",
        { Revision: { } revision } => words.Say("Incident_AfterRevision", ("revision", revision), ("by", change.By)),
        _ => words.Say("Incident_AfterAction", ("verb", words.Word("Verb", change.Action)), ("target", change.Target), ("by", change.By)),
    };
}
