using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>One VIP with its tests. It outlives a revision that still declares the address.</summary>
internal sealed class TestedVip(string text)
{
    /// <value>As the topology writes it.</value>
    public string Text => text;

    public IPAddress Address { get; } = IPAddress.Parse(text);

    public string Group { get; set; } = "";

    /// <value>False: a router or a cloud delivers it, so an ARP reply says nothing about its owner.</value>
    public bool IsResolved { get; set; }

    public TestRecord Neighbour { get; } = new(text + " neighbour", ClientTest.Neighbour);

    public TestRecord Echo { get; } = new(text + " echo", ClientTest.Echo);

    /// <value>It may take an entry in the kernel's neighbour table.</value>
    public bool HasEntry { get; set; }

    public List<RunningCheck> Checks { get; set; } = [];

    /// <value>Of the last ARP reply; null: the last request had none.</value>
    public PhysicalAddress? Hardware { get; set; }

    /// <value>Of the interface that leads to it or has it.</value>
    public LinkActivity? Link { get; set; }

    public Instant TestedAt { get; set; } = Instant.Past;

    public IEnumerable<(TestRecord Record, string? Service)> Records =>
        [(Neighbour, null), (Echo, null), .. Checks.Select(check => (check.Record, check.Service))];
}
