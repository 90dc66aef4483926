using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Simulation;

/// <summary>Node conditions belong to the machine, so they outlive its agent.</summary>
public sealed partial class Machine
{
    private readonly Dictionary<string, Eligibility> _conditions = new(StringComparer.Ordinal);
    private readonly Dictionary<string, DeliveryFault> _deliveryFaults = new(StringComparer.Ordinal);
    private bool _dropsAtOwnAddress;

    /// <value>By group. A repaired one stays listed, so that the agent goes on looking.</value>
    public IReadOnlyDictionary<string, DeliveryFault> DeliveryFaults => _deliveryFaults;

    public IReadOnlyDictionary<string, Eligibility> Conditions => _conditions;

    /// <value>As behind a firewall: only the other members notice it.</value>
    public bool DropsClients { get; set; }

    /// <value>A yield rightly outlasts its cause.</value>
    public bool HasDroppedClients { get; private set; }

    /// <value>The fault is at its own address too, where the owner's test of a standby sees it.</value>
    public bool ClosesPort => DropsClients && _dropsAtOwnAddress;

    public void DropClients(bool isAtOwnAddress)
    {
        DropsClients = true;
        _dropsAtOwnAddress = isAtOwnAddress;
        HasDroppedClients = true;
    }

    public void SetCondition(string group, Eligibility eligibility)
    {
        _conditions[group] = eligibility;
        TellConditions();
    }

    public void SetDelivery(string group, DeliveryFault fault)
    {
        _deliveryFaults[group] = fault;
        Agent?.DeliveryChanged();
    }

    public void ClearConditions()
    {
        DropsClients = false;
        foreach (var group in _deliveryFaults.Keys.ToList())
            SetDelivery(group, DeliveryFault.None);
        foreach (var clone in _scores.Keys.ToList())
            SetScore(clone, BestScore);
        foreach (var group in _conditions.Keys.ToList())
            SetCondition(group, default);
    }

    /// <summary>Tells the agent the declared conditions together with what it found out about the host.</summary>
    internal void TellConditions(bool always = false)
    {
        if (Agent is null
            || !(always || _conditions.Count > 0 || Promotables.Any() || Topology.Groups.Any(group => group.Notify is not null)))
            return;
        var sums = _conditions.ToDictionary(StringComparer.Ordinal);
        foreach (var (group, host) in Agent.HostConditions)
        {
            var declared = sums.GetValueOrDefault(group);
            var first = declared.State == EligibilityState.Eligible || Precedes(host, declared) ? host : declared;
            sums[group] = first with
            {
                Weight = host.Weight < 0 ? Math.Min(host.Weight, declared.Weight) : declared.Weight,
                HasNoServer = declared.HasNoServer,
            };
        }

        foreach (var (group, scored) in Eligibility.Of(Topology, PromotionReports))
        {
            var other = sums.GetValueOrDefault(group);
            sums[group] = Precedes(scored, other) || other == default ? scored : other with { Weight = scored.Weight };
        }

        foreach (var (group, host) in Agent.HostConditions)
            sums[group] = sums[group] with { LacksLink = host.LacksLink };
        Agent.Enqueue(new ConditionsChanged(sums));
    }

    private static bool Precedes(Eligibility lack, Eligibility other) =>
        lack.RulesOut && (!other.RulesOut || (other.State == EligibilityState.Unready && lack.Cause < other.Cause));
}
