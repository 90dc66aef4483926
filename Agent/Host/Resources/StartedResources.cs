using System.Security.Cryptography;
using System.Text;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Platform.Storage;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources;

/// <summary>
/// What this agent started and has not seen stopped, as it was declared then: the next process must stop it even if the topology has
/// dropped it. One file for each group, changed only by that group's thread or before it has work.
/// </summary>
public sealed class StartedResources(string folder)
{
    /// <summary>Not .json, because every such file is read as a list of started services.</summary>
    private const string RunSuffix = ".run";

    /// <summary>/run outlives the agent but, like the resources, not the boot; and a failover does not wait for a disk there.</summary>
    public static string FolderOf(Guid agent) => $"/run/clusterportal-started/{agent:N}";

    /// <summary>Each group with its resources in the order of their starts.</summary>
    public IReadOnlyList<Group> Read()
    {
        List<Group> groups = [];
        OnDisk(() => groups.AddRange(Directory.EnumerateFiles(folder, "*.json").Select(Read).OfType<Group>()));
        return groups;
    }

    /// <summary>The groups of <see cref="SetRun"/> in which nothing else has been started since.</summary>
    public IReadOnlyList<Group> ReadRuns() =>
    [
        .. from started in Read()
           let run = Read(FileOf(started.Name, RunSuffix))
           where run is not null && started.Resources.All(resource => run.Resources.Any(other => Planner.SameRun(resource, other)))
           select run,
    ];

    /// <summary>Records a started group as a whole, with its VIPs, until its last service has stopped.</summary>
    public void SetRun(Group run) => OnDisk(() =>
    {
        if (File.Exists(FileOf(run.Name, ".json")))
            AtomicFile.WriteJson(FileOf(run.Name, RunSuffix), run, ContractJson.Default.Group);
    });

    public void Add(string group, Resource resource) =>
        Change(group, started => started.Any(r => Planner.SameRun(r, resource)) ? started : [.. started, resource]);

    public void Remove(string group, Resource resource) =>
        Change(group, started => [.. started.Where(r => !Planner.SameRun(r, resource))]);

    public void Replace(string group, Resource before, Resource after) =>
        Change(group, started => [.. started.Select(r => Planner.SameRun(r, before) ? after : r)]);

    /// <summary>At the agent's end: removes the folder if nothing is recorded.</summary>
    public void Tidy() => OnDisk(() => Directory.Delete(folder));

    private static Group? Read(string file) => AtomicFile.ReadJson(file, ContractJson.Default.Group).Value;

    private static void OnDisk(Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // No reason to refuse a start or stop: the next process still finds everything that is declared.
        }
    }

    private string FileOf(string group, string suffix) =>
        Path.Combine(folder, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(group))) + suffix);

    private void Change(string group, Func<IReadOnlyList<Resource>, IReadOnlyList<Resource>> change) => OnDisk(() =>
    {
        var file = FileOf(group, ".json");
        var before = Read(file)?.Resources ?? [];
        var after = change(before);
        if (after.SequenceEqual(before, ReferenceEqualityComparer.Instance))
            return;
        if (after.Count == 0)
        {
            File.Delete(FileOf(group, RunSuffix));
            File.Delete(file);
            return;
        }

        Directory.CreateDirectory(folder);
        AtomicFile.WriteJson(file, new Group { Name = group, Resources = after }, ContractJson.Default.Group);
    });
}
