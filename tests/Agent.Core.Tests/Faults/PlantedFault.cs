namespace ClusterPortal.Agent.Core.Tests.Faults;

/// <summary>A rule of the core broken on purpose.</summary>
/// <param name="Name">What the broken core does, in words.</param>
internal sealed record PlantedFault(string Name, params Edit[] Edits)
{
    public PlantedFault(string name, string file, string instead, string planted)
        : this(name, new Edit(file, instead, planted))
    {
    }
}

/// <param name="File">Relative to Agent/Core.</param>
/// <param name="Instead">Code that stands in it once.</param>
/// <param name="Planted">The same with <c>FAULT</c> in it, which is true where the fault is wanted.</param>
internal sealed record Edit(string File, string Instead, string Planted);
