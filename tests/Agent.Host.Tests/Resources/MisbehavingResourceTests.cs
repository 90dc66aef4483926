using ClusterPortal.Agent.Host.Tests.Conditions;
using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Real agents and services that misbehave on the first node. Each ends in a state with a reason, and none runs twice.</summary>
public sealed class MisbehavingResourceTests : IDisposable
{
    private static readonly string[] Moving = ["endless-start", "endless-output", "denies"];
    private static readonly string[] Blocking = ["failing-stop", "pretends"];

    private readonly TemporaryFolder _folder = new();

    [RootFact]
    public void Each_fault_is_explained_and_never_gives_a_second_copy()
    {
        using var hosts = new SeparateHosts(3);
        File.WriteAllText(hosts.Own(1, "bad"), "");
        var script = _folder.Script("service", $$"""
            cd {{hosts.Here}}
            case $1 in start) echo start $2 >> log; mkdir {{_folder.Path}}/$2.once || touch {{_folder.Path}}/twice; touch $2.on;; esac
            test -e bad && test -e $2.on && case $1-$2 in
              start-endless-start) echo waiting for the database; sleep 600;;
              start-endless-output) exec yes "$(printf 'again\033[2J')";;
              monitor-denies) exit 3;;
              stop-failing-stop) printf 'device\0 is busy' >&2; exit 3;;
              stop-pretends) rmdir {{_folder.Path}}/$2.once; exit 0;;
            esac
            case $1 in monitor) test -e $2.on || exit 3;; stop) test ! -e $2.on || rm -r $2.on {{_folder.Path}}/$2.once;; esac
            """);
        var trio = SeparateHosts.Trio([.. Moving.Concat(Blocking).Select(name => Group(script, name))]);
        hosts.StartAll(trio with { Timing = trio.Timing with { DeadtimeMs = 30_000 } }); // a busy machine must not look like a failure

        hosts.Until(() => Moving.All(g => State(hosts, 2, g) == GroupState.Started), "the failed groups do not move");
        hosts.Until(() => Blocking.All(g => State(hosts, 1, g) == GroupState.Started), "the other groups do not start");
        hosts.Ask(1, "standby");
        hosts.Until(() => Blocking.All(g => State(hosts, 1, g) == GroupState.Blocked), "the failed stops do not block");
        hosts.Until(() => hosts.TryReport(1)?.Placement.Count(p => p.WaitingFor == "cleanup") == Blocking.Length,
            "the plan gives no reason");

        var report = hosts.TryReport(1)!;
        foreach (var (name, reason) in new[]
        {
            ("endless-start", "was killed: waiting for the database"), ("endless-output", "again [2J again"), ("denies", "(not running)"),
            ("failing-stop", "exit code 3: device is busy"), ("pretends", "but then its status was: 0"),
        })
        {
            var failure = report.ResourceFailures!.Single(f => f.Resource == name).Detail;
            Assert.Contains(reason, failure, StringComparison.Ordinal);
            Assert.InRange(failure.Length, 1, 1_000);
            Assert.Equal(failure, report.Groups.Single(g => g.Group == name).Error);
        }

        Assert.Equal(Blocking.Order(StringComparer.Ordinal), report.ResourceTimes!.Select(t => t.Resource).Order(StringComparer.Ordinal));
        Assert.All(report.ResourceTimes!, time => Assert.True(time is { StartMs: > 0, StopMs: null }, $"only a success counts: {time}"));
        Assert.Equal(Moving.Select(name => "start " + name).Order(StringComparer.Ordinal),
            hosts.Lines(2, "log").Order(StringComparer.Ordinal));
        Assert.False(File.Exists(_folder["twice"]));
    }

    public void Dispose() => _folder.Dispose();

    private static GroupState? State(SeparateHosts hosts, int host, string group) =>
        hosts.TryReport(host)?.Groups.FirstOrDefault(g => g.Group == group)?.State;

    private static Group Group(string script, string name) => new()
    {
        Name = name,
        Preferences = [new NodePreference("a", 2), new NodePreference("b", 1)],
        PreferredOnly = true,
        Resources =
        [
            new CommandResource
            {
                Name = name,
                Start = [script, "start", name],
                Stop = [script, "stop", name],
                Monitor = [script, "monitor", name],
                StartTimeoutMs = Moving.Contains(name, StringComparer.Ordinal) ? 3_000 : 60_000,
                StopTimeoutMs = Blocking.Contains(name, StringComparer.Ordinal) ? 2_000 : 60_000,
            },
        ],
    };
}
