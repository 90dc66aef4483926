using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Common;

/// <summary>A virtual service that a file declares, not yet named nor hung on a group.</summary>
internal sealed class ImportedService(IpvsServiceKey key, SourceLine line, VirtualService service)
{
    public IpvsServiceKey Key { get; } = key;

    public SourceLine Line { get; } = line;

    public VirtualService Service { get; set; } = service;

    /// <value>The group whose director serves it; null: the group that holds its address.</value>
    public string? Group { get; set; }

    /// <value>By address and port, in the file's order.</value>
    public OrderedDictionary<(string Address, int Port), ImportedServer> Servers { get; } = [];

    /// <summary>As the files name it: <c>tcp 192.0.2.1:80</c>, <c>fwmark 7</c>.</summary>
    public string Shown => Name(Key);

    /// <summary>Adds a server; one that is there already is told of, and the first line holds.</summary>
    public void Add(RealServer server, SourceLine line, int column)
    {
        if (!Servers.TryAdd((server.Address, server.Port), new ImportedServer(server, line, column)))
            line.Warning(column, $"{server.Address} port {server.Port} is already a real server of this service; the first line applies.");
    }

    public static string Name(IpvsServiceKey key) => key.Fwmark != 0
        ? $"fwmark {key.Fwmark}"
        : $"{key.Protocol.ToString().ToLowerInvariant()} {IpvsCompiler.Endpoint(new IpvsDestinationKey(key.Address!, key.Port))}";
}

internal readonly record struct ImportedServer(RealServer Server, SourceLine Line, int Column);
