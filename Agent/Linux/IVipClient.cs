using System.Net;

namespace ClusterPortal.Agent.Linux;

/// <summary>Asks for addresses through the network, as a client does. Only <see cref="Interrupt"/> is safe from another thread.</summary>
public interface IVipClient : IDisposable
{
    /// <summary>How this host would reach each address now, in their order; null: it has no route. It sends no packet.</summary>
    IReadOnlyList<ClientPath?> PathsTo(IReadOnlyList<IPAddress> addresses);

    /// <summary>Sends each question once, and returns when all are answered or the time is over. The answers are in their order.</summary>
    IReadOnlyList<VipAnswer> Ask(IReadOnlyList<VipQuery> questions, TimeSpan wait);

    /// <summary>Ends the current wait, or the next one.</summary>
    void Interrupt();
}

/// <param name="Link">By which packets leave; for a local address, the one that has it.</param>
/// <param name="Received">The frames that this link has received so far.</param>
public sealed record ClientPath(Link Link, ulong Received)
{
    /// <value>This host has the address itself.</value>
    public bool IsLocal { get; init; }

    /// <value>A router is between this host and the address.</value>
    public bool IsRouted { get; init; }

    /// <value>That router, if its address is of the same family.</value>
    public IPAddress? Gateway { get; init; }

    /// <value>This host's address on <see cref="Link"/>; null: it would use one of another interface.</value>
    public IPAddress? Source { get; init; }
}

/// <param name="IsEcho">An ICMP echo request; otherwise an ARP request or a neighbour solicitation.</param>
public sealed record VipQuery(IPAddress Address, ClientPath Path, bool IsEcho)
{
    /// <value>The last echo request was answered, so this one keeps the neighbour entry valid without ARP.</value>
    public bool Confirms { get; init; }
}

/// <param name="Refusal">Why this host did not send the question.</param>
public readonly record struct VipAnswer(bool Answered, KernelException? Refusal = null);
