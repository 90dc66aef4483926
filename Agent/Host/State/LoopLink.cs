using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Host.State;

/// <summary>The heartbeat loop, as the parts below it know it.</summary>
internal interface ILoop
{
    IReadOnlyList<string> PathWarnings { get; }

    void Post(NodeInput input);

    /// <summary>The switch port of an interface has begun or ceased to drop frames, whatever its carrier says.</summary>
    void PortChanged(string link, bool isDead);
}

/// <summary>The way to the loop, which runs only while a revision names this node and the node does not observe.</summary>
internal sealed class LoopLink
{
    public ILoop? Current { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Without a loop the input is dropped: a new loop gets the present state from each part.</summary>
    public void Post(NodeInput input) => Current?.Post(input);
}
