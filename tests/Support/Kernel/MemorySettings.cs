using System.Collections.Concurrent;
using ClusterPortal.Agent.Linux;

namespace ClusterPortal.Tests.Support;

/// <summary>Every setting is there, and 0 at first.</summary>
internal sealed class MemorySettings : ISettings
{
    private readonly ConcurrentDictionary<string, string> _values = new(StringComparer.Ordinal);

    public string Read(string name) => _values.GetValueOrDefault(name, "0");

    public void Write(string name, string value) => _values[name] = value;
}
