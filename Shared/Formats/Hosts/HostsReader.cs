using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Hosts;

/// <summary>Reads hosts(5).</summary>
internal sealed class HostsReader
{
    private readonly List<(string Address, List<Token> Names, SourceLine Line)> _entries = [];
    private readonly Dictionary<string, string> _addresses = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<string, string> _shortNames = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<string, string> _names = new(StringComparer.Ordinal);

    public static HostsReader Read(IEnumerable<SourceFile> sources)
    {
        var reader = new HostsReader();
        foreach (var line in sources.SelectMany(s => s.Lines))
        {
            var tokens = Token.Split(Remarks.Cut(line));
            if (tokens.Count == 0)
                continue;
            if (Addresses.Parse(tokens[0].Text.Split('%')[0]) is not { } address)
                line.Error(tokens[0].Column, $"{tokens[0].Text} is not an IP address; a line of hosts is an address followed by names.");
            else if (tokens.Count == 1)
                line.Ignored($"{tokens[0].Text} has no name after it.");
            else
                reader.Add(address.ToString(), tokens[1..], line);
        }
        return reader;
    }

    /// <summary>The address of a name, the first that is not a loopback one; null when the file has none.</summary>
    public string? AddressOf(string name) => _addresses.GetValueOrDefault(name) ?? _shortNames.GetValueOrDefault(name);

    /// <summary>The first name of an address; null when the file has none.</summary>
    public string? NameOf(string address) => _names.GetValueOrDefault(address);

    /// <summary>Says of each line what became of it.</summary>
    public void Account(IReadOnlyCollection<string> nodes)
    {
        foreach (var (address, names, line) in _entries)
        {
            var node = nodes.FirstOrDefault(n => Names(names, n));
            if (node is null)
                line.Ignored($"{names[0].Text} is not a node of this cluster.");
            else if (Loopback(address) && AddressOf(node) is not null)
                line.Ignored($"{address} is a loopback address: other nodes cannot reach {node} there. It is ignored.");
            else if (Loopback(address))
                line.Warning(1, $"{address} is a loopback address: other nodes cannot reach {node} there. It is ignored.");
            else if (AddressOf(node) != address)
                line.Warning(1, $"{node} already has the address {AddressOf(node)} from an earlier line, which applies.");
            else
                line.Applied($"{address} is the address of node {node}.");
        }
    }

    private void Add(string address, List<Token> names, SourceLine line)
    {
        _entries.Add((address, names, line));
        _names.TryAdd(address, names[0].Text);
        foreach (var name in Loopback(address) ? [] : names)
        {
            _addresses.TryAdd(name.Text, address);
            _shortNames.TryAdd(name.Text.Split('.')[0], address);
        }
    }

    private static bool Names(List<Token> names, string name) =>
        names.Exists(n => (n.Text + ".").StartsWith(name + ".", StringComparison.OrdinalIgnoreCase));

    private static bool Loopback(string address) => System.Net.IPAddress.IsLoopback(System.Net.IPAddress.Parse(address));
}
