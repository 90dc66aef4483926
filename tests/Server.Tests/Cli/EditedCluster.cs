using System.CommandLine;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Client.Shell.Edits;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>Runs the real edit commands on a topology in memory, which must stay valid.</summary>
internal sealed class EditedCluster(string yaml) : IEditTarget
{
    public const string Pair = """
        name: pair
        quorum: { policy: two-node, acceptSplitRisk: true }
        paths: [{ name: lan, kind: unicast }]
        nodes:
          - { name: lb1, roles: [director], addresses: [{ path: lan, address: 192.0.2.11 }] }
          - { name: lb2, roles: [director], addresses: [{ path: lan, address: 192.0.2.12 }] }
        groups: [{ name: vip, resources: [{ kind: ip, name: vip1, address: 192.0.2.100/24 }] }]
        """;

    public ClusterTopology Topology { get; private set; } = CanonicalJson.Read(Yaml.ToJsonOnSameLines(yaml));

    public string Sparse => SparseJson.Write(Topology);

    public List<string> NextSteps { get; private set; } = [];

    public static async Task<EditedCluster> PairAfterAsync(params string[] lines)
    {
        var cluster = new EditedCluster(Pair);
        foreach (var line in lines)
            await cluster.RunAsync(line);
        return cluster;
    }

    public async Task RunAsync(string line)
    {
        var verbs = new List<EditVerb>();
        var root = new RootCommand();
        foreach (var command in EditVerb.All(Connect))
            root.Add(command);
        var parsed = root.Parse(CommandText.Read([line]));
        Assert.Empty(parsed.Errors);
        await verbs.Single(verb => verb.Command == parsed.CommandResult.Command).RunAsync(parsed, this);

        Command Connect(EditVerb verb)
        {
            verbs.Add(verb);
            return ChangeVerbs.WithOptions(verb.Command);
        }
    }

    public async Task<string> RefusalAsync(string line)
    {
        var refusal = await Assert.ThrowsAsync<CliException>(() => RunAsync(line));
        return string.Join('\n', refusal.Details.Prepend(refusal.Message));
    }

    public Task<Draft> DraftAsync() => Task.FromResult(Draft.Of(Secrets.Hide(Topology)));

    public async Task EditAsync(Action<Draft> edit)
    {
        var draft = await DraftAsync();
        edit(draft);
        var (meant, missing) = TopologySecrets.Restore(CanonicalJson.Read(draft.Document.ToJsonString()), Topology);
        Assert.DoesNotContain(missing.Concat(TopologyRules.CheckChange(meant, Topology)), problem => problem.Severity == "error");
        Topology = meant;
        NextSteps = draft.NextSteps;
    }
}
