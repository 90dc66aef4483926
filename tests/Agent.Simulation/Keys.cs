using ClusterPortal.Agent.Core.Wire;

namespace ClusterPortal.Agent.Simulation;

/// <summary>A key ring without secrets: who holds a key's number understands what is sealed with it.</summary>
/// <param name="SendWith">A place in <paramref name="Held"/>.</param>
internal sealed record Keys(SealKey[] Held, int SendWith)
{
    public static Keys First { get; } = new([new SealKey(1, default)], 0);

    public Keys WithAnother() => this with { Held = [.. Held, new SealKey(Held[^1].Id + 1, default)] };

    public Keys SendingWithNewest() => this with { SendWith = Held.Length - 1 };

    public Keys WithoutOlder() => new(Held[SendWith..], 0);

    public bool Holds(uint key) => Held[0].Id <= key && key <= Held[^1].Id;
}
