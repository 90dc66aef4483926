using System.Text.RegularExpressions;
using ClusterPortal.Benchmarks.Checks;

namespace ClusterPortal.Benchmarks.Calls;

/// <summary>The everyday commands, each as a whole process whose output is thrown away.</summary>
/// <param name="place">Begins the name of each call.</param>
/// <param name="run">Runs the command line with these arguments, which a shell reads.</param>
internal sealed partial class CommandCalls(CallSite site, string place, Action<string> run)
{
    private static readonly string Server = CallLoad.Machine(1);
    private static readonly string NewServer = $"{CallLoad.Machine(50_000)}:{ChecksBenchmark.Port}";

    private readonly string _file = site.PathOf("export.yaml");

    public static CommandCalls OnNode(CallSite site) => new(site, "node", arguments =>
        site.OnNode($"{string.Join(' ', AgentProgram.Command)} {arguments} --state-dir {site.NodeState}"));

    public static CommandCalls ThroughPortal(CallSite site, string cli)
    {
        string[] environment =
        [
            $"CLUSTERPORTAL_URL={site.Portal.Url}", $"CLUSTERPORTAL_TOKEN_FILE={site.Portal.TokenFile}",
            $"CLUSTERPORTAL_CLUSTER={CallLoad.Cluster}", $"CLUSTERPORTAL_CONFIG={site.PathOf("user/login.json")}",
        ];
        return new(site, "portal", arguments => Tool.Run("env", [.. environment, "sh", "-c", $"exec {cli} {arguments}"]));
    }

    /// <summary>Those that work with and without a portal.</summary>
    public IEnumerable<Call> Shared() =>
    [
        .. Plain("status", "status -o json", "get nodes", "get groups", "get vips", "get services", "get real-servers", "get failovers",
            "get readiness", "get revisions", "events", "export", "export --format keepalived", "preview --lose n1",
            $"move {CallLoad.Group} n2 --dry-run", "out-of-service n2 --dry-run"),
        Command("out-of-service SERVER --dry-run", $"out-of-service {Server} --dry-run"),
        Command("apply, unchanged", $"apply -f {_file}") with { Prepare = ExportAsync },
        Command("plan, one weight", $"plan -f {_file}") with { Prepare = EditWeightAsync },
        Command("apply --no-wait, one weight", $"apply -f {_file} --no-wait") with { Prepare = EditWeightAsync, IsChange = true },
        Command("add server --no-wait", $"add server {NewServer} --service s0 --no-wait") with
        {
            CleanUp = () => RunAsync($"remove server {NewServer} --service s0 --no-wait"),
            IsChange = true,
        },
        Command("drain --no-wait", $"drain s0 {Server} --no-wait") with
        {
            CleanUp = () => RunAsync($"undrain s0 {Server}"),
            IsChange = true,
        },
    ];

    public IEnumerable<Call> OfPortal()
    {
        var import = $"import {string.Join(' ', site.KeepalivedFiles)} --name imported --accept-split-risk";
        return
        [
            .. Plain("get clusters", "get ipvs", "get drift", "get operations", "get audit", "alerts", "availability"),
            Command("validate", $"validate -f {_file}") with { Prepare = ExportAsync },
            Command("import --dry-run", import + " --dry-run"),
            Command("import", import) with { CleanUp = DeleteImportedAsync },
        ];
    }

    [GeneratedRegex("weight: [0-9]+", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Weight();

    private IEnumerable<Call> Plain(params string[] commands) => commands.Select(arguments => Command(arguments, arguments));

    private Call Command(string name, string arguments) => new($"{place}: {name}", () => RunAsync(arguments));

    private Task RunAsync(string arguments, string output = "/dev/null")
    {
        run($"{arguments} >{output}");
        return Task.CompletedTask;
    }

    private Task ExportAsync() => RunAsync("export", _file);

    private async Task EditWeightAsync()
    {
        await ExportAsync();
        var exported = await File.ReadAllTextAsync(_file);
        await File.WriteAllTextAsync(_file, Weight().Replace(exported, $"weight: {site.NewWeight()}", count: 1));
    }

    private async Task DeleteImportedAsync()
    {
        var imported = await site.Portal.AskAsync(HttpMethod.Get, "clusters/imported", json: null, etag: null, CancellationToken.None);
        await site.Portal.AskAsync(HttpMethod.Delete, "clusters/imported", json: null, imported.ETag, CancellationToken.None);
    }
}
