using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Time.Testing;

namespace ClusterPortal.Server.Tests.Scale;

public sealed class LiveClusterTests : IDisposable
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _time = new(Pictures.Now);
    private readonly LiveClusters _live;
    private readonly LiveCluster _cluster;

    public LiveClusterTests()
    {
        _live = new(_time, new(Control: null));
        _cluster = Add("c");
        _cluster.Connected("lb1", () => true);
        Report(1);
    }

    public void Dispose() => _live.Dispose();

    [Fact]
    public void Counters_that_nobody_watches_cause_no_snapshot_and_no_verdict_and_are_there_on_request()
    {
        var alerts = new TimedAlerts(silenceSeconds: 45, holdSeconds: 15);
        var (verdict, version) = (_live.Overview[0].Verdict, _cluster.Snapshots.Now.Version);
        for (var sequence = 2; sequence <= 20; sequence++)
        {
            alerts.Look(_cluster, _time.GetUtcNow());
            _time.Advance(Second);
            Assert.False(Report(sequence));
            _live.Tick();
        }

        Assert.Same(verdict, _live.Overview[0].Verdict);
        Assert.Equal(_time.GetUtcNow(), _live.Overview[0].NewestReport);
        Assert.Equal((version + 1, 20), (_cluster.Snapshots.Now.Version, _cluster.Snapshots.Now.Nodes[0].Report!.Sequence));
    }

    [Fact]
    public void A_problem_keeps_its_start_time_and_silence_becomes_one_without_any_news()
    {
        DateTimeOffset SinceOf(string code) => _cluster.Snapshots.Now.Problems!.Single(problem => problem.Code == code).Since;
        Report(2, hasVip: false);
        _time.Advance(Second);
        var seen = SinceOf(ProblemCode.AddressNowhere);
        _time.Advance(Second);
        Report(3, hasVip: false);
        Assert.Equal(seen, SinceOf(ProblemCode.AddressNowhere));
        Assert.True(_cluster.Snapshots.Now.At > seen);

        _time.Advance(10 * Second);
        Assert.Equal(("blind", Pictures.Now + (2 * Second)), (_cluster.Snapshots.Now.Verdict!.Word, SinceOf(ProblemCode.ClusterSilent)));
    }

    [Fact]
    public void A_slow_read_from_the_database_does_not_revive_an_operation_that_has_ended()
    {
        var running = new ClusterOperation
        {
            Id = Guid.NewGuid(),
            Kind = OperationKind.Drill,
            Subject = "drill",
            By = "admin",
            StartedAt = Pictures.Now,
            State = OperationState.Running,
        };
        _cluster.OperationRead(running);
        Assert.Equal(OperationState.Running, Assert.Single(_cluster.Snapshots.Now.Operations).State);

        _cluster.Operated(running with { State = OperationState.Cancelled, EndedAt = Pictures.Now });
        _cluster.OperationRead(running);
        Assert.Equal(OperationState.Cancelled, Assert.Single(_cluster.Snapshots.Now.Operations).State);
    }

    [Fact]
    public void A_confirmation_keeps_the_state_fresh_and_shows_the_age_of_the_counters()
    {
        _time.Advance(4 * Second);
        _cluster.Confirmed("lb1", _time.GetUtcNow());
        _time.Advance(4 * Second);
        Assert.Equal(1, _live.Overview[0].AgentsOnRevision);
        var node = _cluster.Snapshots.Now.Nodes[0];
        Assert.Equal((Pictures.Now + (4 * Second), Pictures.Now), (node.ReportedAt, node.CountersAt));

        _time.Advance(2 * Second);
        Assert.Equal("blind", _live.Overview[0].Verdict.Word);
        _cluster.Confirmed("lb1", _time.GetUtcNow());
        Assert.Equal(1, _live.Overview[0].AgentsOnRevision);
    }

    [Fact]
    public async Task A_reader_makes_the_cluster_watched_and_gets_its_counters_at_each_tick()
    {
        await using (var next = _cluster.Snapshots.Watch().Next.GetAsyncEnumerator())
        {
            var moved = next.MoveNextAsync();
            Assert.True(_cluster.IsWatched);
            Report(2);
            _live.Tick();
            Assert.True(await moved);
            Assert.Equal(2, next.Current.Nodes[0].Report!.Sequence);
        }

        Assert.False(_cluster.IsWatched);
        _time.Advance(Second);
        _cluster.Watched();
        Assert.True(_cluster.IsWatched);
        _time.Advance(10 * Second);
        Assert.False(_cluster.IsWatched);
    }

    [Fact]
    public async Task The_answers_to_a_change_are_shown_quickly_and_endless_changes_ten_times_a_second()
    {
        var snapshots = _cluster.Snapshots;
        _time.Advance(Second);
        await using var next = snapshots.Watch().Next.GetAsyncEnumerator();
        var reading = next.MoveNextAsync();
        long PublishedIn(int milliseconds)
        {
            var before = snapshots.Now.Version;
            for (var i = 0; i < milliseconds; i++)
            {
                _cluster.Connected("lb2", () => i % 2 == 0);
                _time.Advance(TimeSpan.FromMilliseconds(1));
            }

            return snapshots.Now.Version - before;
        }

        Assert.Equal(5, PublishedIn(90));
        Assert.Equal(100, PublishedIn(10_000));
        Assert.True(await reading);
    }

    [Fact]
    public void A_report_that_is_late_or_a_confirmation_without_a_report_makes_nothing_fresh()
    {
        _time.Advance(6 * Second);
        Report(1);
        _cluster.Confirmed("lb2", _time.GetUtcNow());
        Assert.Equal([Pictures.Now, null], _cluster.Snapshots.Now.Nodes.Take(2).Select(n => n.ReportedAt));
        Assert.Equal("blind", _live.Overview[0].Verdict.Word);
    }

    [Fact]
    public void An_agent_that_changes_replicas_stays_connected_and_keeps_its_newer_report()
    {
        var (remote, id, one, other) = (new RemoteAgents(_live), _cluster.Head.Id, Guid.NewGuid(), Guid.NewGuid());
        remote.Add(id, "lb1", one);
        remote.Add(id, "lb1", other);
        _cluster.Connected("lb1", () => false);
        Assert.Equal(other, remote.ReplicaOf(id, "lb1"));
        remote.Remove(id, "lb1", one);
        _cluster.ReportedElsewhere(TestAgent.Report("lb1", 99) with { Incarnation = "before" }, Pictures.Now - Second);
        Assert.True(_cluster.Snapshots.Now.Nodes[0] is { Connected: true, Report.Sequence: 1 });
        Assert.False(_cluster.IsLedHere);

        remote.Remove(id, "lb1", other);
        Assert.False(_cluster.Snapshots.Now.Nodes[0].Connected);
        Assert.Null(remote.ReplicaOf(id, "lb1"));
    }

    [Fact]
    public void The_history_in_memory_is_shared_out_among_the_clusters()
    {
        Assert.Equal(ClusterPicture.HeldEvents, _live.HeldEvents);
        for (var i = 1; i < 500; i++)
            Add($"c{i}");
        Assert.Equal(500, _live.HeldEvents);
    }

    private bool Report(long sequence, bool hasVip = true)
    {
        var report = Pictures.Report(_cluster.Head.Topology, "lb1", "lb1", sequence: sequence);
        report = hasVip ? report.Serving() : report;
        return _cluster.Reported(report with { RevisionHash = _cluster.Head.Revision.Hash }, _time.GetUtcNow());
    }

    private LiveCluster Add(string name)
    {
        var (id, hash) = (Guid.NewGuid(), new string('0', 64));
        var revision = new RevisionEnvelope { ClusterId = id, Number = 1, Document = "", Hash = hash, PreviousHash = "", Signature = "" };
        var keys = new KeyRing { SendWith = 1, Keys = [] };
        _live.Put(new ClusterHead(id, name, Pictures.Now, 1, revision, Samples.Topology(name), keys, "", 1), ["lb1"]);
        return _live.Find(id)!;
    }
}
