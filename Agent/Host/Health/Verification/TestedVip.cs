using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>One VIP with its tests. It outlives a revision that still declares the address.</summary>
internal sealed class TestedVip(string text)
{
    private int? _roundsSinceMove;

    /// <value>As the topology writes it.</value>
    public string Text => text;

    public IPAddress Address { get; } = IPAddress.Parse(text);

    public string Group { get; set; } = "";

    /// <value>The node that runs the group, according to the heartbeats. A probe never knows it.</value>
    public string? Owner { get; private set; }

    /// <value>When it got that owner, or this node a revision.</value>
    public Instant ChangedAt { get; set; }

    /// <value>The group was stopped on purpose, and has had no owner since.</value>
    public bool AwaitsStart { get; private set; }

    /// <value>False: a router or a cloud delivers it, so an ARP reply says nothing about its owner.</value>
    public bool IsResolved { get; set; }

    /// <value>It has a check or is its group's first VIP, so that operations wait for its first result.</value>
    public bool Leads { get; set; }

    public TestRecord Neighbour { get; } = new(text + " neighbour", ClientTest.Neighbour);

    public TestRecord Echo { get; } = new(text + " echo", ClientTest.Echo);

    /// <value>The owners that have answered ping.</value>
    public HashSet<string> PingedOwners { get; } = new(StringComparer.Ordinal);

    /// <value>It may take an entry in the kernel's neighbour table.</value>
    public bool HasEntry { get; set; }

    public List<RunningCheck> Checks { get; set; } = [];

    /// <value>Null: this node has no route to it.</value>
    public ClientPath? Path { get; set; }

    public Instant PathReadAt { get; set; } = Instant.Past;

    /// <value>Of the interface that leads to it or has it.</value>
    public LinkActivity? Link { get; set; }

    /// <value>Its last turn to cause ARP requests; null: it waits for its first.</value>
    public Instant? TurnAt { get; set; }

    public IEnumerable<TestRecord> Records => [Neighbour, Echo, .. Checks.Select(check => check.Record)];

    /// <value>This owner's firewall may always have dropped ping.</value>
    public bool IsPingUnproven => Owner is { } owner && PingedOwners.Count > 0 && !PingedOwners.Contains(owner)
        && Neighbour.State == ObservationState.Answered;

    public void Follow(string? owner, Instant now)
    {
        if (owner != Owner && owner is not null)
            (AwaitsStart, _roundsSinceMove, ChangedAt) = (false, 0, now);
        Owner = owner;

        // Twice more, because a service may need a moment, and an operation waits for an answer after it has seen the move.
        if (_roundsSinceMove == 0 || (_roundsSinceMove is 1 or 4 && Leads))
            Wake(now);
        _roundsSinceMove = _roundsSinceMove < 4 ? _roundsSinceMove + 1 : null;
    }

    /// <summary>Something has changed, so each test runs as soon as it may. Results that could stay wrong for long are dropped.</summary>
    public void Wake(Instant now)
    {
        PathReadAt = Instant.Past;
        foreach (var record in Records)
            record.Wake(now);
        if (!Leads && (Neighbour.IsMissing || !Echo.WasAnswered))
            TurnAt = null;
    }

    /// <summary>A failure outlasts the stop, because starting the group again does not show that it is over.</summary>
    public void Stop()
    {
        (Owner, AwaitsStart) = (null, true);
        foreach (var record in Records.Where(record => record.State != ObservationState.Failed))
            record.Suspend(ObservationState.Pending);
    }

    /// <summary>An operator has repaired a fault.</summary>
    public void Repeat(Instant now)
    {
        Checks.ForEach(check => check.EndRest());
        Wake(now);
    }

    /// <summary>An operator says that the firewall is meant to stop these tests.</summary>
    public void Dismiss()
    {
        foreach (var record in Records.Where(one => one.MayBeBlocked && Owner is not null))
            record.Dismiss();
    }
}
