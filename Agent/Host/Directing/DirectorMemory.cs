using System.Text.Json;
using System.Text.Json.Serialization;
using ClusterPortal.Agent.Host.Platform.Storage;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// What a later life of this agent has to know beside the table: what was changed of the node, with what was there before, so that it can be
/// undone; and which real servers are on their way out or in.
/// </summary>
public sealed record DirectorNotes
{
    /// <value>The boot and the network namespace that this is about: it ends with them.</value>
    public string Place { get; init; } = "";

    /// <value>Settings by name, with their values from before.</value>
    public SortedDictionary<string, string> Settings { get; init; } = new(StringComparer.Ordinal);

    /// <value>The idle timeouts that were set, by name. With <c>init</c>, an older agent's file would leave this null.</value>
    public SortedDictionary<string, HeldTimeout> Timeouts { get; set; } = new(StringComparer.Ordinal);

    /// <value>Addresses that were added: <c>192.0.2.1 lo</c>.</value>
    public SortedSet<string> Addresses { get; init; } = new(StringComparer.Ordinal);

    public List<TunnelEnd> Tunnels { get; init; } = [];

    /// <value>Gateways that default routes were set to, with the route that had to go for it; null: none had to.</value>
    public SortedDictionary<string, FormerRoute?> Gateways { get; init; } = new(StringComparer.Ordinal);

    /// <value>Kinds of sync daemons that were started.</value>
    public SortedSet<IpvsSyncState> SyncDaemons { get; init; } = [];

    /// <value>Real servers that are drained (<c>web 192.0.2.11:80</c>), since when on the boot clock.</value>
    public SortedDictionary<string, long> Leaving { get; init; } = new(StringComparer.Ordinal);

    /// <value>Real servers that grow to their weight, likewise.</value>
    public SortedDictionary<string, long> Returning { get; init; } = new(StringComparer.Ordinal);

    /// <value>Real servers that have failed the self-test and not passed it since. Settable like <see cref="Timeouts"/>.</value>
    public SortedSet<string> Barred { get; set; } = new(StringComparer.Ordinal);

    /// <value>expire_nodest_conn was on, and <see cref="MaglevTables"/> has turned it off for a moment.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ExpiryPaused { get; set; }
}

/// <param name="Before">The seconds that a timeout had before the agent set it.</param>
/// <param name="Declared">The seconds that it was last given; null while it is being restored.</param>
public sealed record HeldTimeout(uint Before, int? Declared);

/// <summary>A default route as it was.</summary>
public sealed record FormerRoute(string? Gateway, string? Interface);

/// <param name="path">Null: nothing is kept.</param>
public sealed class DirectorMemory(string? path)
{
    private byte[] _written = [];

    public DirectorNotes Notes { get; private set; } =
        (path is null ? null : AtomicFile.ReadJson(path, DirectorJson.Default.DirectorNotes).Value) ?? new DirectorNotes();

    /// <summary>Forgets what is about another boot or namespace: nothing of it is left, and nobody took it away. Before anything else is done with it.</summary>
    public void BeIn(string place)
    {
        if (Notes.Place != place)
            Notes = new DirectorNotes { Place = place };
    }

    /// <summary>Before each change of the node: what was there must be known when it has happened. What is written already costs nothing.</summary>
    /// <exception cref="IOException">The disk refuses, and nothing may be changed.</exception>
    public void Write()
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(Notes, DirectorJson.Default.DirectorNotes);
        if (path is null || bytes.AsSpan().SequenceEqual(_written))
            return;
        ReservedFile.Write(path, bytes);
        _written = bytes;
    }
}
