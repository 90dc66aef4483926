using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Gives one name to interfaces that do the same job on different nodes, and remembers each node's own name.</summary>
internal sealed class InterfaceNames
{
    private readonly OrderedDictionary<string, Dictionary<KeepalivedFile, string>> _names = new(StringComparer.Ordinal);
    private readonly Dictionary<(KeepalivedFile File, string Local), List<string>> _byLocal = [];

    /// <summary>The topology's name; null if no node names an interface.</summary>
    public string? Of(params IEnumerable<(KeepalivedFile File, string? Local)> uses)
    {
        var locals = uses.Where(use => use.Local is not null).DistinctBy(use => use.File)
            .Select(use => (use.File, Local: use.File.VirtualInterfaces.GetValueOrDefault(use.Local!, use.Local!))).ToList();
        if (locals.Count == 0)
            return null;
        var name = locals.SelectMany(use => _byLocal.GetValueOrDefault(use) ?? []).Concat(Candidates(locals[0].Local))
            .First(candidate => !_names.TryGetValue(candidate, out var known)
                || locals.TrueForAll(use => known.GetValueOrDefault(use.File, use.Local) == use.Local));
        _names.TryAdd(name, []);
        foreach (var use in locals.Where(use => _names[name].TryAdd(use.File, use.Local)))
            _byLocal[use] = [.. _byLocal.GetValueOrDefault(use) ?? [], name];
        return name;
    }

    /// <summary>What <see cref="Topology.Node.Interfaces"/> must hold.</summary>
    /// <param name="file">Null: a node without a file, which is taken to be like the first one.</param>
    public SortedDictionary<string, string>? On(KeepalivedFile? file)
    {
        var own = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, locals) in _names)
        {
            if (((file is null ? null : locals.GetValueOrDefault(file)) ?? locals.Values.First()) is var local && local != name)
                own[name] = local;
        }

        return own.Count > 0 ? own : null;
    }

    /// <summary>One node may use one interface where another uses two.</summary>
    private static IEnumerable<string> Candidates(string local) => Enumerable.Range(2, int.MaxValue / 2)
        .Select(number => FormattableString.Invariant($"{ProblemLimits.Cut(local, 8)}-{number}")).Prepend(local);
}
