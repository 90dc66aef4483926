using System.Net;

namespace ClusterPortal.Agent.Linux;

/// <summary>A rule of the routing policy that sends matching packets to a table.</summary>
/// <param name="From">With prefix length 0: any address. It gives the rule its family.</param>
public sealed record NetworkRule(uint Priority, IPNetwork From, IPNetwork To, uint Table)
{
    /// <value>0: any.</value>
    public uint Fwmark { get; init; }

    public string? Incoming { get; init; }

    public string? Outgoing { get; init; }

    public override string ToString() => FormattableString.Invariant($"{Priority} from {From} to {To} table {Table}");
}
