using System.Text.Json.Serialization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>The numbers are those of the wire format.</summary>
public enum EligibilityState
{
    Eligible,

    /// <summary>A declared condition rules the node out. The group leaves it.</summary>
    Faulted,

    /// <summary>
    /// The host lacks something that a resource needs. The group does not start there; if it runs, its own failure moves it.
    /// </summary>
    Unready,

    /// <summary>A condition has no result yet. A start on this node waits for it.</summary>
    Pending,

    /// <summary>
    /// A link has just come back, a director is catching up, or a check has begun to fail. The node may take over, but failback waits.
    /// </summary>
    Settling,
}

/// <summary>What all conditions of one group add up to on one node.</summary>
/// <param name="Weight">Added to the node's score.</param>
/// <param name="Cause">Position of the condition that faults the node, or of the resource for which it is unready.</param>
public readonly record struct Eligibility(EligibilityState State, int Weight = 0, int Cause = 0)
{
    public const int MostWeight = 100_000_000;

    public const int MostCause = ushort.MaxValue;

    private const int ExhaustedWeight = -MostWeight + 1;
    private const int ProbationWeight = -MostWeight + 2;

    /// <summary>The state is Unready, and another condition has no result yet. Heartbeats do not carry this.</summary>
    [JsonIgnore]
    public bool HidesPending { get; init; }

    /// <summary>An active-active director reaches no real server of any service. Heartbeats do not carry this.</summary>
    [JsonIgnore]
    public bool HasNoServer { get; init; }

    /// <inheritdoc cref="GroupEntry.LacksLink"/>
    [JsonIgnore]
    public bool LacksLink { get; init; }

    public bool RulesOut => State is EligibilityState.Faulted or EligibilityState.Unready;

    /// <summary>
    /// The node cannot announce or attach a VIP of the group, reaches none of its real servers, or clients got no answer from it. That
    /// travels as the lowest weights and not as a state, because the node remains the last resort.
    /// </summary>
    public bool IsLastResort => Weight <= ExhaustedWeight;

    /// <summary>A last resort that yields only to a node without a failure.</summary>
    internal bool HasExhaustedRetries => Weight == ExhaustedWeight;

    /// <summary>A last resort, or on probation: it has failed as the owner, and nothing shows yet that it is repaired.</summary>
    internal bool IsSuspect => Weight <= ProbationWeight;

    /// <summary>By group. A group that is eligible and has no weight is left out.</summary>
    public static IReadOnlyDictionary<string, Eligibility> Of(ClusterTopology topology, IEnumerable<ConditionReport> conditions)
    {
        var byGroup = conditions.ToLookup(condition => condition.Group, StringComparer.Ordinal);
        return topology.Groups.Select(group => (group.Name, Sum: Of(group, [.. byGroup[group.Name]]) with
        {
            HasNoServer = DeadServices.AreAll(topology, group, byGroup[group.Name]),
            LacksLink = byGroup[group.Name].Any(condition => ConcernsLink(condition, group)),
        }))
            .Where(group => group.Sum != default)
            .ToDictionary(group => group.Name, group => group.Sum, StringComparer.Ordinal);
    }

    /// <summary>Null when the node is not ruled out, or when its revision differs so much that the position means nothing here.</summary>
    internal string? CauseIn(Group group) => State switch
    {
        EligibilityState.Faulted => GroupConditions.Of(group).ElementAtOrDefault(Cause)?.Name,
        EligibilityState.Unready => group.Resources.ElementAtOrDefault(Cause)?.Name,
        _ => IsSuspect ? MarkIn(group) : null,
    };

    private static Eligibility Of(Group group, List<ConditionReport> conditions)
    {
        var weight = (int)Math.Clamp(conditions.Sum(condition => (long)condition.Weight), -MostWeight, MostWeight);
        if (conditions.Find(one => one.Kind == ConditionReport.DeliveryKind) is { } mark && conditions.Remove(mark))
            weight = !mark.RulesOut ? ProbationWeight : mark.RetriesExhausted == true ? ExhaustedWeight : -MostWeight;
        if (conditions.RemoveAll(MakesLastResort) > 0)
            weight = -MostWeight;
        if (conditions.Find(condition => condition is { RulesOut: true, Kind: not ConditionReport.HostKind }) is { } fault)
            return new(EligibilityState.Faulted, weight, Position(GroupConditions.Of(group).Select(c => c.Name), fault.Name));
        var isPending = conditions.Exists(condition => condition.State == ConditionState.Pending);
        var lacks = conditions.Where(c => c.RulesOut).Select(c => Position(group.Resources.Select(r => r.Name), c.Name)).ToList();
        if (lacks.Count > 0) // the resources before the cause may start, so it is the first; one that is no resource concerns them all
        {
            var cause = lacks.MinBy(position => position < group.Resources.Count ? position : -1);
            return new(EligibilityState.Unready, weight, cause) { HidesPending = isPending };
        }

        if (isPending)
            return new(EligibilityState.Pending, weight);
        var settling = conditions.Exists(condition => condition.State == ConditionState.Settling);
        return new(settling ? EligibilityState.Settling : EligibilityState.Eligible, weight);
    }

    private static bool MakesLastResort(ConditionReport condition) =>
        condition is { RulesOut: true, Kind: ConditionReport.RoutingKind or ConditionReport.ServedKind or ConditionReport.ServersKind };

    /// <summary>Heartbeats carry only the weight of a mark, so this is the likeliest that the group can have.</summary>
    private static string MarkIn(Group group)
    {
        if (group.DeliveredVips().FirstOrDefault() is { } vip)
            return vip.Name;
        var isOnlyDirecting = group.MoveWhenNotServed != true && group.Resources.Any(resource => resource is DirectorResource);
        return isOnlyDirecting ? ConditionReport.ServersKind : ConditionReport.ServedKind;
    }

    private static bool ConcernsLink(ConditionReport condition, Group group) =>
        condition is { Kind: ConditionReport.HostKind, State: ConditionState.Failing or ConditionState.Settling }
        && group.Resources.Any(resource => resource is IpResource or RouteResource && resource.Name == condition.Name);

    private static int Position(IEnumerable<string> names, string name) => Math.Min(MostCause, names.TakeWhile(n => n != name).Count());
}
