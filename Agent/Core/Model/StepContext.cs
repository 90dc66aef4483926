using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>The step under way: its time, and the effects that it has produced so far.</summary>
internal sealed class StepContext
{
    public Instant Now { get; set; }

    /// <summary>The heartbeat's content has changed, so one is sent at the end of this step.</summary>
    public bool Changed { get; set; }

    public List<Effect> Effects { get; set; } = [];

    public void Emit(string kind, EventSeverity severity, params ReadOnlySpan<(string Name, string Value)> data)
    {
        var fields = new SortedList<string, string>(data.Length, StringComparer.Ordinal);
        foreach (var (name, value) in data)
            fields[name] = value;
        Effects.Add(new EmitEvent(kind, severity, fields));
    }
}
