using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Server.Tests.Real;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>The simulator's administrator with the real CLI, portal and agents. PORTAL_RUNS and PORTAL_SEED choose the run.</summary>
[Trait("Suite", "soak")]
public sealed class RealChangeSoak(ITestOutputHelper output) : IAsyncLifetime, IDisposable
{
    /// <summary>Then the next cluster is drawn, as one large edit.</summary>
    private const int StepsPerCluster = 20;

    private readonly CliUser _user = new();
    private readonly RealCluster _cluster = new();
    private readonly Prng _random = new((ulong)Setting("PORTAL_SEED", 1));
    private readonly Dictionary<string, int> _counts = new(StringComparer.Ordinal);
    private RealTopologies _real = null!;
    private ClusterTopology _drawn = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        output.WriteLine(string.Join(", ", _counts.OrderBy(c => c.Key, StringComparer.Ordinal).Select(c => $"{c.Key}: {c.Value}")));
        await _cluster.DisposeAsync();
    }

    public void Dispose() => _user.Dispose();

    [RootFact]
    public async Task No_step_causes_a_gap_that_its_plan_did_not_announce()
    {
        await _cluster.StartAsync();
        await _user.OkAsync("login", _cluster.Address.Text, "--token-file", _cluster.TokenFile);
        (_real, _drawn) = (new(_cluster.Topology, _user.PathOf("")), new() { Name = "" });
        Edits edits = null!;
        for (var step = 0; step < Setting("PORTAL_RUNS", 200); step++)
        {
            if (step % StepsPerCluster == 0)
                await ApplyAsync(new("a new cluster", (edits = new(_random.Fork())).Cluster(nodes: 3)), isStaged: false);
            else
                await StepAsync(edits);
        }
    }

    private static int Setting(string name, int otherwise) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : otherwise;

    private async Task StepAsync(Edits edits)
    {
        var (node, group) = (RealTopologies.NodeOf(_random.Pick(_drawn.Nodes).Name), _random.Pick(_drawn.Groups).Name);
        var view = Shared.Status.ClusterView.Of(await SettledAsync());
        switch (_random.Below(10))
        {
            case < 2 when edits.Typo(_drawn) is { Mistake: not Mistake.DeadServers, Group: { } wrong } typo
                && view.OwnerOf(wrong) is not null
                && view.Problems.All(p => p.Severity != ProblemSeverity.Critical):
                await MistypeAsync(typo);
                break;
            case 2:
                await ActAsync(view.Reports.FirstOrDefault(r => r.Membership.Standby) is { } off
                    ? ["online", off.Node] : ["standby", node]);
                break;
            case 3 when view.Group(group) is { IsWanted: true, Owners.Count: > 0, Plan: { } plan }:
                await ActAsync(_random.OneIn(3) ? ["restart", group]
                    : plan.Candidates.Any(c => c.Node == node && c.Verdict == "possible") ? ["move", group, node] : ["release", group]);
                break;
            default:
                var edit = edits.Valid(_drawn);
                await ApplyAsync(edit.Draft.Groups.Any(g => g.Unmanaged == true) ? new("nothing", _drawn) : edit,
                    isStaged: _random.OneIn(4));
                break;
        }
    }

    private async Task ApplyAsync(Edit edit, bool isStaged)
    {
        var file = _user.Write("draft.json", CanonicalJson.Write(_real.Of(edit.Draft)));
        string[] apply = ["apply", "-f", file, .. isStaged ? ["--trial"] : Array.Empty<string>()];
        if (await WatchAsync(isStaged ? "staged" : "apply", edit.What, ["plan", "-f", file], apply, mayFail: isStaged))
            _drawn = edit.Draft;
    }

    private Task<bool> ActAsync(string[] command) =>
        WatchAsync(command[0], string.Join(' ', command), [.. command, "--dry-run"], command, mayFail: false);

    /// <summary>A rollout takes the mistake back, or the administrator does. Either way, all that was served is served again.</summary>
    private async Task MistypeAsync(Edit typo)
    {
        var (good, served) = ((await SettledAsync()).Cluster.Revision, await ServedAsync());
        var file = _user.Write("typo.json", CanonicalJson.Write(_real.Of(typo.Draft)));
        var isForeseen = typo.Mistake != Mistake.Hidden;
        if (_random.OneIn(3))
        {
            await WatchAsync("typo", typo.What, isForeseen ? ["plan", "-f", file] : null, ["apply", "-f", file], mayFail: false,
                settles: false);
            await WatchAsync("rollback", "", typo.Mistake == Mistake.Appended ? ["rollback", $"{good}", "--dry-run"] : null,
                ["rollback", $"{good}"], mayFail: false);
        }
        else
        {
            Assert.False(await WatchAsync("staged typo", typo.What, isForeseen ? ["plan", "-f", file] : null,
                ["apply", "--trial", "-f", file],
                mayFail: true), "the rollout kept the mistake");
        }

        Assert.Empty(served.Except(await ServedAsync(), StringComparer.Ordinal));
    }

    /// <param name="plan">Null: no plan could know what will happen.</param>
    private async Task<bool> WatchAsync(string kind, string what, string[]? plan, string[] command, bool mayFail, bool settles = true)
    {
        var impacts = plan is null ? null : (await _user.JsonAsync(plan))["impacts"].Deserialize<List<Impact>>(JsonSerializerOptions.Web)!;
        var (served, watch) = (await ServedAsync(), Stopwatch.StartNew());
        var stops = Programs().Where(p => served.Contains(p.Is())).ToDictionary(p => p, p => _real.Stops(p.Is()));
        await using var clients = new RealClients(_cluster.Network.Host(4), Vips().Where(served.Contains));
        // Drawn changes stop services on purpose, and a plain mistake is to stay until the administrator takes it back.
        var isPlain = command[0] is "apply" or "rollback" && !command.Contains("--trial", StringComparer.Ordinal);
        using var running = _user.Start([.. command, "--allow", "stop", .. isPlain ? ["--no-wait"] : Array.Empty<string>()]);
        var outcome = await running.EndAsync();
        var tookMs = watch.ElapsedMilliseconds;
        await (settles ? SettledAsync() : Wait.UntilAsync(() => watch.ElapsedMilliseconds > tookMs + 3_000));
        var pings = await clients.ResultAsync();
        List<string> hit = [.. pings.Where(p => p.Value.Lost > 0).Select(p => p.Key),
            .. stops.Where(s => _real.Stops(s.Key.Is()) > s.Value).Select(s => s.Key.Name)];
        output.WriteLine($"{kind}: {what}: exit {outcome.Code} after {tookMs} ms; "
            + $"plan: {string.Join(' ', impacts?.Select(i => i.Message) ?? ["none"])}; "
            + $"seen: {string.Join(", ", hit.Select(name => pings.TryGetValue(name, out var p) ? $"{name} {p.Lost * 10} ms" : name))}");
        _counts[kind] = _counts.GetValueOrDefault(kind) + 1;
        _counts["gaps"] = _counts.GetValueOrDefault("gaps") + hit.Count;
        Assert.True(outcome.Code == 0 || (mayFail && outcome.Errors.Contains("Rolled back", StringComparison.Ordinal)),
            outcome.ToString());
        Assert.True(impacts is null || hit.TrueForAll(name => impacts.Exists(i => i.Subject == name)),
            $"not announced\n{outcome}\n{LastLogs()}");
        if (settles && outcome.Code == 0 && impacts is not null)
            Assert.All(pings,
                vip => Assert.Equal(!impacts.Exists(i => i.Subject == vip.Key && i.Effect == ImpactEffect.Stop), vip.Value.Answers));
        return outcome.Code == 0;
    }

    private string LastLogs() =>
        string.Join("\n\n", Enumerable.Range(1, 3).Select(host => string.Join('\n', File.ReadLines(_cluster.LogOf(host)).TakeLast(40))));

    private IEnumerable<string> Vips() =>
        _drawn.Groups.SelectMany(g => g.Resources).OfType<IpResource>().Select(vip => RealTopologies.AddressOf(vip.Address));

    private IEnumerable<OcfResource> Programs() => _drawn.Groups.SelectMany(g => g.Resources).OfType<OcfResource>();

    private async Task<List<string>> ServedAsync()
    {
        await using var clients = new RealClients(_cluster.Network.Host(4), Vips());
        return [.. (await clients.ResultAsync()).Where(vip => vip.Value.Answers).Select(vip => vip.Key),
            .. Programs().Select(p => p.Is()).Where(_real.Runs)];
    }

    /// <summary>
    /// Every node has the newest revision, and nothing has started, stopped or waited for either during a whole report interval.
    /// </summary>
    private async Task<ClusterStatus> SettledAsync()
    {
        var calm = Stopwatch.StartNew();
        return await _cluster.UntilAsync(status =>
        {
            if (!status.Nodes.All(n => n.Report is { Membership.ViewMembers.Count: 3 } r && r.RevisionNumber == status.Cluster.Revision
                && r.Membership is { ViewInstalled: true, Coordinator: not null }
                && r.Membership.Coordinator == status.Nodes[0].Report?.Membership.Coordinator
                && r.Groups.All(g => g.State is not (GroupState.Starting or GroupState.Stopping))
                && r.Conditions.All(c => c.State is not (ConditionState.Pending or ConditionState.Settling))
                && r.Placement.All(p => p.WaitingFor is null or "no-candidate")))
                calm.Restart();
            return calm.ElapsedMilliseconds > 1_200;
        }, "the cluster has settled");
    }
}
