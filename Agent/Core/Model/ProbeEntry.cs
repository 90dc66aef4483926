namespace ClusterPortal.Agent.Core.Model;

/// <summary>The numbers are those of the wire format.</summary>
public enum ProbeState
{
    /// <summary>The sender does not probe the group, as when it is no candidate.</summary>
    None,

    /// <summary>Its last probe began after it had learnt of the round.</summary>
    Done,

    Pending,
}

/// <summary>What a node's probes have found of a group that it does not run.</summary>
/// <param name="Round">The highest that the sender has seen. A node raises it to make all candidates probe.</param>
/// <param name="Copies">The resources found running, as bits by their position among the probed ones.</param>
public readonly record struct ProbeEntry(ProbeState State, uint Round, int Copies)
{
    public const int Bits = 14;

    public const int AllCopies = (1 << Bits) - 1;

    internal bool Owes(uint round) => State == ProbeState.Pending || (State == ProbeState.Done && Round < round);
}
