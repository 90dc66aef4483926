using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using ClusterPortal.Agent.Host.Daemon.Monitoring;
using ClusterPortal.Agent.Host.Daemon.Settings;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Host.Tests.Portal;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Monitoring;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.Tests.Upgrade;

/// <summary>Today's agent goes on from what the release left on disk.</summary>
public abstract class StateDirectoryUpgradeTests(Release release) : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();

    private Release Recorded => release;

    public Task InitializeAsync()
    {
        release.CopyState("a", _folder["a"]);
        release.CopyState("b", _folder["b"]);
        return Task.CompletedTask;
    }

    public Task DisposeAsync()
    {
        _folder.Dispose();
        return Task.CompletedTask;
    }

    [RootFact]
    public async Task Two_agents_start_on_it_hold_the_vip_and_deliver_the_old_events()
    {
        await using var portal = PortalOfA();
        using var cluster = new AgentCluster(hosts: 3) { Wrapper = _ => ["env", "CLUSTERPORTAL_SIMULATE_IPVS=1"] };
        cluster.Start(1, _folder["a"]);
        cluster.Start(2, _folder["b"]);

        // b is preferred, so a holds the VIP only because b is still in standby.
        cluster.WaitForOwner(1);
        foreach (var node in (string[])["a", "b"])
        {
            Wait.Until(() => IsMember(node) && !Missing(node).Any(),
                () => $"{node} lacks {string.Join(", ", Missing(node))}: {Status(node)}");
            var status = Status(node).Deserialize(ContractJson.Default.NodeReport)!;
            Assert.Equal((release.Revision.Number, release.Revision.Hash), (status.RevisionNumber, status.RevisionHash));
            Assert.Equal(node == "b", status.Membership.Standby);
            Assert.True(status.Membership.ViewTerm > (long)release.Json($"state/{node}/core.json")["termCeiling"]!);
            Assert.DoesNotContain(status.Warnings, w => w.StartsWith(NodeWarning.StateDamaged, StringComparison.Ordinal));
        }

        var written = Directory.GetFiles(release.PathOf("state/a/events"), "*.jsonl").Order().SelectMany(File.ReadLines).ToList();
        List<JsonNode?> delivered = [];
        while (delivered.Count <= written.Count && portal.Events.TryTake(out var batch, TimeSpan.FromMinutes(2)))
            delivered.AddRange(batch.AsArray());
        Release.AssertNoneGone(written.SelectMany(line => EventValues(JsonNode.Parse(line))), delivered.SelectMany(EventValues));
        Assert.Contains(delivered, e => (long)e!["sequence"]! == written.Count + 1 && (string?)e["kind"] == EventKind.AgentStarted);
    }

    [Fact]
    public void Promises_votes_and_the_directors_notes_are_read_whole()
    {
        var state = StateDirectory.Open(_folder["a"]);
        AssertWhole("state/a/core.json", JsonSerializer.Serialize(state.ReadCore(), StateJson.Default.CoreState));
        AssertWhole("state/a/director.json",
            JsonSerializer.Serialize(new DirectorMemory(state.DirectorFile).Notes, DirectorJson.Default.DirectorNotes));
        Assert.Equal(release.Text("state/a/ipvs.rules"), IpvsadmText.Save(new TableMemory(state.TableFile).Read()!, thresholds: true));
    }

    /// <summary>The fields of the release's status that today's lacks.</summary>
    protected virtual IEnumerable<string> Missing(string node) => [];

    private bool IsMember(string node) => Status(node).Deserialize(ContractJson.Default.NodeReport) is { Membership.MayRun: true };

    private void AssertWhole(string file, string today) =>
        Release.AssertNoneGone(Release.Values(release.Json(file)), Release.Values(JsonNode.Parse(today)));

    private static IEnumerable<string> EventValues(JsonNode? one) => Release.Values(one, $"event {one!["sequence"]}");

    /// <summary>What <c>status --json</c> prints; null while the agent starts.</summary>
    private JsonNode? Status(string node)
    {
        try
        {
            return JsonNode.Parse(ControlClient.Ask(_folder[node], new ControlRequest("report") { AskPeers = true }).Text!);
        }
        catch (AgentException)
        {
            return null;
        }
    }

    /// <summary>A portal that has stored no event and sends no revision. Its address is the only change to the copy.</summary>
    private FakePortal PortalOfA()
    {
        var state = StateDirectory.Open(_folder["a"]);
        var (identity, keys) = (state.ReadIdentity()!, state.ReadKeyRing()!);
        using var key = ECDsa.Create();
        key.ImportPkcs8PrivateKey(File.ReadAllBytes(release.PathOf("state/a/agent.key")), out _);
        var portal = new FakePortal(_folder["portal"])
        {
            AgentKey = Convert.ToBase64String(key.ExportSubjectPublicKeyInfo()),
            Enrolled = new EnrollResponse(identity.AgentId, identity.ClusterId, "lab", "a", identity.PortalKey, keys),
            Welcome = new AgentWelcome("lab", "a", keys, null, 0),
        };
        var text = release.Text("state/a/identity.json").Replace(identity.Portal!, portal.Address, StringComparison.Ordinal);
        File.WriteAllText(_folder["a/identity.json"], text);
        return portal;
    }

    public sealed class FirstRelease() : StateDirectoryUpgradeTests(Release.First);

    public abstract class SinceSecond(Release recorded) : StateDirectoryUpgradeTests(recorded)
    {
        [Fact]
        public void The_record_of_started_resources_is_read_whole()
        {
            var group = Assert.Single(new StartedResources(Recorded.PathOf("started")).Read());
            var file = Path.GetFileName(Assert.Single(Directory.GetFiles(Recorded.PathOf("started"), "*.json")));
            AssertWhole("started/" + file, JsonSerializer.Serialize(group, ContractJson.Default.Group));
        }

        [Fact]
        public void The_pinned_key_of_the_portal_is_read() =>
            Assert.Equal(Recorded.Text("state/b/portal.fingerprint").Trim(), StateDirectory.Open(_folder["b"]).ReadFingerprint());

        [Fact]
        public void Every_setting_is_still_read() => Assert.Empty(AgentSettings.Read(Recorded.PathOf("agent.conf")).Problems);
    }

    public sealed class SecondRelease() : SinceSecond(Release.Second);

    public abstract class SinceThird(Release recorded) : SinceSecond(recorded)
    {
        [Fact]
        public void The_accepted_vips_are_read() => Assert.Equal(["10.88.0.50"], StateDirectory.Open(_folder["a"]).ReadAcceptedVips()!);

        [Theory]
        [InlineData("lost-a", "lastLives")]
        [InlineData("lost-b", "replicas")]
        [InlineData("removed-a", "replicas")]
        [InlineData("removed-b", "removed")]
        public void Replica_records_and_absent_and_removed_nodes_are_read_whole(string state, string part)
        {
            Assert.NotEmpty(Recorded.Json($"state/{state}/core.json")[part]!.AsArray());
            Recorded.CopyState(state, _folder[state]);
            var core = StateDirectory.Open(_folder[state]).ReadCore();
            AssertWhole($"state/{state}/core.json", JsonSerializer.Serialize(core, StateJson.Default.CoreState));
        }

        [RootFact]
        public void The_service_of_a_dead_node_waits_for_its_watchdog_and_its_copy_stays_stale() => AssertStillWaits("lost");

        [RootFact]
        public void The_service_of_a_removed_node_still_waits_and_its_copy_stays_stale() => AssertStillWaits("removed");

        /// <summary>Node c died with a service and a replicated copy. Its watchdog needs an hour, and its removal proves nothing.</summary>
        private void AssertStillWaits(string scene)
        {
            using var cluster = new AgentCluster(hosts: 3) { Wrapper = _ => ["env", "CLUSTERPORTAL_SIMULATE_IPVS=1"] };
            string[] states = [scene + "-a", scene + "-b"];
            foreach (var (index, state) in states.Index())
            {
                Recorded.CopyState(state, _folder[state]);
                cluster.Start(index + 1, _folder[state]);
            }

            cluster.WaitForOwner(1);
            Wait.Until(() => states.Any(WaitsForC), () => $"the service does not wait for c: {Status(states[0])}");
            foreach (var state in states)
            {
                var report = Status(state).Deserialize(ContractJson.Default.NodeReport)!;
                Assert.DoesNotContain(report.Groups, group => group is { Group: "service", State: not GroupState.Stopped });
                Assert.Equal(["a"], Assert.Single(StateDirectory.Open(_folder[state]).ReadCore()!.Replicas!).Current);
            }
        }

        private bool WaitsForC(string state) => Status(state).Deserialize(ContractJson.Default.NodeReport)?.Placement
            .Any(placement => placement is { Group: "service", WaitingOn: "c" }) ?? false;
    }

    public sealed class ThirdRelease() : SinceThird(Release.Third);

    public sealed class FourthRelease() : SinceFourth(Release.Fourth);

    public sealed class FifthRelease() : SinceFourth(Release.Fifth);

    public sealed class SixthRelease() : SinceFourth(Release.Sixth);

    /// <summary>Programs that read its status or its metrics keep working too.</summary>
    public sealed class SeventhRelease() : SinceFourth(Release.Seventh)
    {
        /// <summary>Counters appear with their first count, and these depend on the order in which agents start and on the load.</summary>
        private static readonly string[] Incidental = ["/counters/replayed", "/counters/unproven", "/counters/late-steps"];

        /// <summary>Its ping of the VIP was failing, and so was a condition of node c, which this test does not start.</summary>
        private static readonly string[] Situational =
            ["/problems/data/group", "/problems/data/condition", "/problems/data/address", "/problems/data/observers"];

        [Theory]
        [InlineData("status-a.json")]
        [InlineData("status-b.json")]
        public void A_status_is_read_whole(string file)
        {
            var recorded = Recorded.Json(file);
            var report = recorded.Deserialize(ContractJson.Default.NodeReport);
            var today = JsonSerializer.SerializeToNode(report, ContractJson.Default.NodeReport)!;

            // The status adds the cluster's verdict and problems to the node's report.
            Carry("verdict", ContractJson.Default.Verdict);
            Carry("problems", ContractJson.Default.IReadOnlyListClusterProblem);
            AssertWhole(file, today.ToJsonString());

            void Carry<T>(string member, JsonTypeInfo<T> type)
            {
                if (recorded[member] is { } value)
                    today[member] = JsonSerializer.SerializeToNode(value.Deserialize(type)!, type);
            }
        }

        [Fact]
        public void No_metric_of_the_agent_has_gone() => Release.AssertNoneGone(
            File.ReadLines(Recorded.PathOf("metrics.txt")).Where(line => line is not ['#', ..]).Select(line => line.Split('{')[0]),
            Scrape().SelectMany(text => text.Split('\n')).Select(line => line.Split('{')[0]));

        protected override IEnumerable<string> Missing(string node) =>
            Fields(Recorded.Json($"status-{node}.json")).Except(Incidental).Except(Fields(Status(node)))
                .Where(field => !Situational.Any(beginning => field.StartsWith(beginning, StringComparison.Ordinal)));

        private static IEnumerable<string> Fields(JsonNode? node, string path = "") => node switch
        {
            JsonObject members => members.SelectMany(m => Fields(m.Value, $"{path}/{m.Key}")).Append(path),
            JsonArray items => items.SelectMany(item => Fields(item, path)).Append(path),
            _ => [path],
        };

        private IEnumerable<string> Scrape()
        {
            var report = Recorded.Json("status-a.json").Deserialize(ContractJson.Default.NodeReport)!;
            var topology = Shared.Topology.CanonicalJson.Parse(Recorded.Revision.Document).Topology;
            var metrics = new AgentMetrics(new ReportedNode("lab", "a", report), topology, PortalConnected: false, PendingEvents: 1);
            return (metrics with { View = ClusterView.Of(MemberStatus.Of(topology!, [report])) }).Lines();
        }
    }

    public abstract class SinceFourth(Release recorded) : SinceThird(recorded)
    {
        [RootFact]
        public void A_cluster_without_a_portal_keeps_its_attributes_its_history_and_its_join_secret()
        {
            using var cluster = new AgentCluster(hosts: 3);
            foreach (var host in (int[])[1, 2])
            {
                Recorded.CopyState("standalone-" + AgentCluster.NameOf(host), cluster.StateOf(host));
                cluster.Start(host);
            }

            cluster.Until(() => cluster.Owner is not null && cluster.TryReport(2) is { Membership.MayRun: true }, "there is no cluster");
            Assert.Equal("a", cluster.Command(2, "attribute leader").Trim());
            cluster.Command(2, "attribute leader --set b");
            cluster.Command(3, $"join < {Recorded.PathOf("state/standalone-c/standalone/join-secret")}");
            cluster.Start(3);
            cluster.WaitForStatus(3, "a position=42");
            Assert.Contains("edited", cluster.Command(3, "export"));
            // On a busy machine, a new agent answers the first question too late.
            cluster.Until(
                () => cluster.Command(2, "rollback 1 --allow stop", exitCode: null).Contains(" changed: revision "), "rollback fails");
            Assert.DoesNotContain("edited", cluster.Command(2, "export"));
        }
    }
}
