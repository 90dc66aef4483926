using System.Collections.Concurrent;
using System.Globalization;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>
/// This node's promotable copies, and the scores of those that are not coordinated. Safe from any thread.
/// </summary>
/// <param name="toolFolder">For <see cref="PromotionTool"/>. It must allow execution, which /run often does not.</param>
/// <param name="scoreFolder">Like the copies themselves, their scores outlive the agent but not the boot.</param>
public sealed class PromotableCopies(string toolFolder, string scoreFolder, Func<ClusterTopology?> topology) : IDisposable
{
    /// <summary>A machine is created by its first use on <see cref="Thread"/>.</summary>
    private readonly ConcurrentDictionary<string, (PromotableHost Host, Lazy<CopyMachine> Machine)> _copies = new(StringComparer.Ordinal);

    /// <value>Called before the action that changed a score ends, so that the core has the score before the action's result.</value>
    public Action? ScoreChanged { get; set; }

    /// <value>The clones as they were started here, which counts for more than a newer revision.</value>
    public StartedResources? Started { get; init; }

    /// <value>Corrects the score of the named clone by its replica record.</value>
    public Func<string, int?, CopyRating> Judge { get; set; } = (_, score) => new(score, []);

    /// <value>Judges the named clone by its replica record and a new reading of its disk. It may take some seconds.</value>
    public Func<string, CopyRating> Verify { get; set; } = _ => new(Score: null, []);

    internal Func<OcfResource, PrimaryResource?, Lazy<CopyMachine>>? Coordinated { get; set; }

    internal RoutineThread Thread { get; } = new("copies");

    public void Dispose() => Thread.Dispose();

    /// <summary>Null: the copy has set none, or something that is not a score.</summary>
    public int? Score(string clone) => CopyAttributes.ParseScore(Read(ScoreFile(clone)));

    public CopyRating Rate(string clone) => Judge(clone, Score(clone)) with
    {
        RefusedCall = Read(ScoreFile(clone) + PromotionTool.RefusalSuffix) is { } call ? ProgramEnd.Excerpt(call) : null,
    };

    internal OcfResource? Find(string clone) => (Started?.Read() ?? []).Concat(topology()?.Groups ?? [])
        .SelectMany(group => group.Resources).OfType<OcfResource>().FirstOrDefault(ocf => ocf.Name == clone && ocf.Promotable == true);

    /// <summary>Only the clone's own calls say how it runs here. Its role may have found another revision of it.</summary>
    internal PromotableKind KindOf(OcfResource? clone, PrimaryResource? role, KindSurroundings around)
    {
        if (clone is null)
            return new(Thread, machine: null, role);
        var timed = around.WithTimeouts(clone);
        return new(Thread, clone.Coordinated == true ? Coordinated!(timed, role) : MachineOf(timed, role, around), role);
    }

    internal void RemoveScore(string clone)
    {
        foreach (var path in ((string[])["", PromotionTool.RefusalSuffix]).Select(suffix => ScoreFile(clone) + suffix).Where(File.Exists))
            File.Delete(path);
    }

    internal void InstallTool()
    {
        PromotionTool.Install(toolFolder);
        Directory.CreateDirectory(scoreFolder);
    }

    /// <summary>What Pacemaker tells the agent of a promotable clone, and where the agent finds <see cref="PromotionTool"/>.</summary>
    internal IEnumerable<(string Name, string Value)> Environment(string clone)
    {
        foreach (var variable in OcfAgent.ToolsIn(toolFolder))
            yield return variable;
        yield return (PromotionTool.FileVariable, ScoreFile(clone));
        foreach (var name in (string[])["promotable", "notify"])
            yield return ("OCF_RESKEY_CRM_meta_" + name, "true");
        foreach (var name in (string[])["promoted_max", "promoted_node_max", "master_max", "master_node_max"])
            yield return ("OCF_RESKEY_CRM_meta_" + name, "1");
        // DRBD 8.4 refuses more than two copies, so nodes that only vote must not count.
        if (topology() is { } now && now.Groups.FirstOrDefault(g => g.Resources.Any(r => r.Name == clone)) is { } group)
        {
            var copies = now.Nodes.Count(node => Planner.IsCandidate(now, group, node.Name));
            yield return ("OCF_RESKEY_CRM_meta_clone_max", copies.ToString(CultureInfo.InvariantCulture));
        }
        else
        {
            yield return ("OCF_RESKEY_CRM_meta_clone_max", "1"); // removed from the topology: it is only being stopped
        }
    }

    internal static string? Read(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path).Trim() : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null; // it was deleted this moment
        }
    }

    /// <summary>Such a copy uses no attributes, so its session never gets a quorum.</summary>
    private Lazy<CopyMachine> MachineOf(OcfResource clone, PrimaryResource? role, KindSurroundings around)
    {
        var first = new PromotableHost(this, clone, around);
        var (host, machine) = _copies.GetOrAdd(clone.Name, (first, new Lazy<CopyMachine>(Create)));
        if (role is null || Planner.SameRun(host.Clone, clone))
            host.Clone = clone;
        return machine;

        CopyMachine Create() => new(first, new AttributeSession(around.Node, Thread, _ => { }));
    }

    private string ScoreFile(string clone) => Path.Combine(scoreFolder, clone + ".score");
}
