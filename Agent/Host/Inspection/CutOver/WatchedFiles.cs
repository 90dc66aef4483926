using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>Keeps the settings of keepalived's files current, and parses the files only when they have changed. For one thread.</summary>
internal sealed class WatchedFiles(string node)
{
    /// <summary>They travel with every report.</summary>
    private const int MostSettings = 100;

    private List<ImportFile> _files = [];
    private HeartbeatKey? _key;
    private List<FileSetting> _settings = [];

    public List<FileSetting> Read(List<Predecessor> predecessors, ClusterTopology topology, KeyRing? keys)
    {
        if (keys?.Keys.FirstOrDefault(one => one.Id == keys.SendWith) is not { } key)
            return [];
        var files = Collect(predecessors);
        if (key == _key && AreSame(files, _files))
            return _settings;
        _key = key;
        _files = files;
        _settings = [.. new VrrpSettings(key).Of(files, node, topology.Nodes.Select(one => one.Name)).Take(MostSettings)];
        return _settings;
    }

    public static bool AreSame(List<ImportFile> some, List<ImportFile> others) =>
        some.Count == others.Count && some.Zip(others).All(pair => IsSame(pair.First, pair.Second));

    /// <summary>Those of the first keepalived; empty if they cannot be read.</summary>
    public static List<ImportFile> Collect(List<Predecessor> predecessors)
    {
        try
        {
            return new PredecessorFiles("").Collect(predecessors.Where(one => one.Program == PredecessorProcess.Keepalived).Take(1));
        }
        catch (Exception e) when (e is CutOverException or IOException or UnauthorizedAccessException)
        {
            return []; // nothing is compared, and the take-over's preflight says why
        }
    }

    private static bool IsSame(ImportFile a, ImportFile b) => a.Name == b.Name && a.Content.AsSpan().SequenceEqual(b.Content);
}
