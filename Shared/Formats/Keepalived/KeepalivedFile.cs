using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>A keepalived.conf with its includes, as one node reads it.</summary>
/// <param name="id">The config id for which conditional lines were selected; null: none.</param>
internal sealed class KeepalivedFile(SourceFile source, string? id)
{
    private static readonly string[] Taken =
    [
        "global_defs", "vrrp_instance", "vrrp_sync_group", "vrrp_script", "vrrp_track_process", "track_file", "virtual_server",
        "virtual_server_group", "include",
    ];

    public SourceFile Source { get; } = source;

    public string? Id { get; } = id;

    /// <value>The node's name, once all files are read.</value>
    public string Node { get; set; } = "";

    /// <value>Of all levels.</value>
    public List<Statement> Statements { get; } = [];

    public KeepalivedGlobals Globals { get; } = new();

    public List<VrrpInstance> Instances { get; } = [];

    public List<VrrpSyncGroup> SyncGroups { get; } = [];

    /// <value>What can be tracked, by the keyword that tracks it and its name, with the number of instances before its definition.</value>
    public Dictionary<(string Keyword, string Name), (NodeCondition Condition, int Position)> Trackers { get; } = [];

    /// <value>The interfaces that keepalived creates for use_vmac and use_ipvlan, each with the one that replaces it.</value>
    public Dictionary<string, string> VirtualInterfaces { get; } = new(StringComparer.Ordinal);

    public List<ImportedService> Services { get; } = [];

    /// <value>How many rules without a preference were read so far.</value>
    public int UnnumberedRules { get; set; }

    public VrrpSyncGroup? SyncGroupOf(VrrpInstance instance) => SyncGroups.Find(group => group.Members.Contains(instance));

    public KeepalivedFile Read(List<Statement> statements, KeepalivedBudget budget, Func<string, string?> resolve)
    {
        foreach (var block in statements.Where(statement => statement.Name == "global_defs"))
            Globals.Read(block);
        var servers = new KeepalivedServers(statements, budget, resolve);
        foreach (var statement in statements)
            Take(statement, servers);
        foreach (var block in statements.Where(statement => statement.Name == "vrrp_sync_group").Take(TopologyRules.MaxGroups * 4))
            SyncGroups.Add(VrrpSyncGroup.Read(block, this));
        Statements.AddRange(statements);
        for (var i = 0; i < Statements.Count; i++)
            Statements.AddRange(Statements[i].Block);
        Globals.ReadMail(Statements);
        return this;
    }

    private void Take(Statement statement, KeepalivedServers servers)
    {
        switch (statement.Name)
        {
            case "global_defs" or "vrrp_sync_group":
                break;
            case "vrrp_instance" when Instances.Count >= TopologyRules.MaxGroups * 4:
                statement.Ignore($"Belongs to an unsupported block.");
                statement.Line.Error(statement.Column, $"A file may have at most {TopologyRules.MaxGroups * 4} instances.");
                break;
            case "vrrp_instance" when Instances.Exists(instance => instance.Name == statement.Value):
                statement.Lose($"{statement.Value} is declared twice. The first one applies.");
                break;
            case "vrrp_instance":
                Instances.Add(KeepalivedInstances.Read(statement, this));
                break;
            case "vrrp_script" or "vrrp_track_process" or "track_file" or "vrrp_track_file":
                if (KeepalivedTrackers.Read(statement) is { } condition
                    && !Trackers.TryAdd((TrackedBy(condition), statement.Value), (condition, Instances.Count)))
                {
                    statement.Line.Warning(statement.Column, $"{statement.Value} is declared twice. The first one applies.");
                }

                break;
            case "virtual_server":
                Services.AddRange(servers.Read(statement));
                break;
            case "virtual_server_group":
                statement.Line.Applied($"Addresses that share their real servers.");
                statement.Block.ForEach(entry => entry.Line.Applied($"A member of the virtual server group."));
                break;
            default:
                KeepalivedDirectives.Other(statement, Taken);
                break;
        }
    }

    private static string TrackedBy(NodeCondition condition) =>
        condition switch { ScriptCondition => "track_script", ProcessCondition => "track_process", _ => "track_file" };
}
