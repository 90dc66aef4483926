using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live.Traffic;

namespace ClusterPortal.Server.Tests.Traffic;

public sealed class TrafficMeterTests
{
    private readonly Directors _directors = new(Guid.Empty, Pictures.Now);
    private readonly TrafficMeter _meter = new();

    [Fact]
    public void A_failover_neither_halves_nor_doubles_the_rate()
    {
        _directors.Run(8, _meter);
        _directors.Silent.Add("lb1");
        _directors.Owner = "lb2";
        _directors.Counted["lb2"] += 1_000; // it has served since the last sample
        _directors.Run(10, _meter);
        Assert.Equal([(0, 100, 30), (1, 100, 30), (2, 100, 30)], Minutes());
    }

    [Fact]
    public void Both_directors_traffic_counts_in_a_handover_but_synced_connections_count_once()
    {
        _directors.Run(3, _meter);
        (_directors.Counted["lb1"], _directors.Counted["lb2"]) = (_directors.Counted["lb1"] - 400, _directors.Counted["lb2"] + 400);
        _directors.Owner = "lb2";
        _directors.Run(3, _meter);
        Assert.Equal([(0, 100, 30)], Minutes());
    }

    [Fact]
    public void A_standby_that_is_a_real_server_does_not_count_its_share_again()
    {
        for (var sample = 0; sample < 6; sample++)
        {
            _directors.Run(1, _meter);
            _directors.Counted["lb2"] += 25 * TrafficMeter.SampleSeconds;
        }

        Assert.Equal([(0, 100, 30)], Minutes());
    }

    [Fact]
    public void An_observer_without_an_uptime_gives_the_same_rate()
    {
        _directors.Change = report => report with { UptimeMs = 0, CutOver = new() { Observing = true } };
        _directors.Run(12, _meter);
        Assert.Equal([(0, 100, 30), (1, 100, 30)], Minutes());
    }

    [Fact]
    public void Counters_that_start_again_cause_no_spike_and_no_dip()
    {
        _directors.Run(3, _meter);
        _directors.Counted["lb1"] = 1_000;
        _directors.Run(3, _meter);
        Assert.Equal([(0, 100, 30)], Minutes());
    }

    [Fact]
    public void A_restarted_agent_and_a_stepped_clock_do_not_change_the_rate()
    {
        _directors.Run(6, _meter);
        _directors.Change = r => r with
        {
            At = r.At.AddHours(1),
            Table = r.Table with { Services = [r.Table.Services[0] with { ReadAt = r.At.AddHours(1) }] },
        };
        _directors.Run(6, _meter);
        _directors.Change = r => r with { Incarnation = "2", UptimeMs = r.UptimeMs - 119_000 };
        _directors.Run(6, _meter);
        Assert.Equal([(0, 100, 30), (1, 100, 30), (2, 100, 30)], Minutes());
    }

    [Fact]
    public void While_only_the_standby_reports_there_is_no_data_and_afterwards_no_spike()
    {
        _directors.Run(6, _meter);
        _directors.Silent.Add("lb1");
        _directors.Run(12, _meter);
        _directors.Silent.Clear();
        _directors.Run(6, _meter);
        Assert.Equal([(0, 100, 30), (3, 100, 30)], Minutes());
    }

    [Fact]
    public void A_table_that_is_read_less_often_than_sampled_keeps_its_rate()
    {
        var read = new Dictionary<string, Shared.Contracts.TableReport>(StringComparer.Ordinal);
        _directors.Change = r => r with { Table = r.At.Second % 30 == 0 ? read[r.Node] = r.Table : read[r.Node] };
        _directors.Run(12, _meter);
        Assert.Equal([(0, 100, 30), (1, 100, 30)], Minutes());
    }

    [Fact]
    public void Replicas_that_sample_one_director_each_record_the_same_across_a_handover()
    {
        var other = new TrafficMeter();
        _directors.IsSampled = (meter, node) => node == (meter == other ? "lb2" : "lb1");
        _directors.Run(3, _meter, other);
        (_directors.Counted["lb1"], _directors.Counted["lb2"]) = (_directors.Counted["lb1"] - 400, _directors.Counted["lb2"] + 400);
        _directors.Owner = "lb2";
        _directors.Run(3, _meter, other);
        var theirs = _directors.Rows(other);
        Assert.Equal("lb2", Assert.Single(theirs).Node);
        Assert.Equal([(0, 100, 30)], Minutes(theirs));
    }

    private (int Minute, float Connections, float Active)[] Minutes(params IEnumerable<TrafficRow> more) =>
        [.. TrafficSum.Of(_directors.Rows(_meter).Concat(more)).OrderBy(m => m.At).Select(m =>
        {
            var total = m.Sum.Values[TrafficSum.Service];
            Assert.Equal(total.Connections, m.Sum.Values[Directors.Server].Connections);
            return (m.At.Minute, total.Connections / m.Sum.Samples, total.Active / m.Sum.Samples);
        })];
}
