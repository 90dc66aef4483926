using System.Collections;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Topology;

/// <summary>Checking and comparing a topology reads each list a fixed number of times, whatever its length.</summary>
public sealed class LargeTopologyTests
{
    private long _reads;

    [Fact]
    public void Ten_times_the_entries_cost_ten_times_the_reads()
    {
        var (small, large) = (Reads(100), Reads(1_000));
        Assert.InRange(large, small, small * 11);
    }

    [Fact]
    public void Nested_repeats_in_a_pattern_are_not_expanded()
    {
        var check = new HealthCheck { Receive = Enumerable.Range(0, 12).Aggregate("a", (inner, _) => $"(?:{inner}b){{4}}") };
        var topology = Samples.Pair with { VirtualServices = [Samples.Service with { Check = check }] };
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.DoesNotContain(TopologyRules.Check(topology), p => p.Severity == "error");
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10_000_000);
    }

    /// <summary>Folding a range costs a step for each of its characters, and memory for each letter among them.</summary>
    [Theory]
    [InlineData("(?i)", "")]
    [InlineData("(?s-m+I:", ")")]
    [InlineData("(?i)", "(")]
    public void Ranges_in_a_pattern_that_ignores_case_are_not_folded(string start, string end)
    {
        var pattern = start + string.Concat(Enumerable.Repeat(@"[\u0100-\uffff]", 3_400)) + end;
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Equal(end == "(", PatternProblem(pattern) is not null);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10_000_000);
    }

    [Theory]
    [InlineData("(?i)ok")]
    [InlineData("(?i)(ok")]
    [InlineData("(?ix) a # (")]
    [InlineData("(?m-i)a")]
    [InlineData("[(?i-k]")]
    [InlineData("[(?i-i)]")]
    [InlineData("[(?m-i)]")]
    [InlineData("[(?M-I:]")]
    public void A_pattern_with_options_is_judged_as_the_agent_compiles_it(string pattern) => Assert.Equal(
        Record.Exception(() => CheckPattern.Compile(pattern)) is { } e ? "This is not a valid regular expression: " + e.Message : null,
        PatternProblem(pattern));

    private static string? PatternProblem(string pattern) =>
        TopologyRules.Check(Samples.Pair with { VirtualServices = [Samples.Service with { Check = new() { Receive = pattern } }] })
            .SingleOrDefault(p => p.Code == "not-an-expression")?.Message;

    private long Reads(int n)
    {
        var (before, after) = (Topology(n, weight: 1), Topology(n, weight: 2));
        _reads = 0;
        Assert.DoesNotContain(TopologyRules.Check(after), p => p.Severity == "error");
        Assert.Equal("/virtualServices/s0/realServers/192.168.2.1:0/weight", Assert.Single(TopologyDiff.Compute(before, after)).Pointer);
        return _reads;
    }

    private ClusterTopology Topology(int n, int weight) => Samples.Pair with
    {
        Paths = Many(n, i => new HeartbeatPath { Name = $"p{i}", Kind = PathKind.Unicast }),
        Nodes = [Samples.Pair.Nodes[0] with { Addresses = Many(n, i => new NodeAddress($"p{i}", $"10.0.{i / 250}.{(i % 250) + 1}")) }],
        Groups =
        [
            new Group
            {
                Name = "vip",
                Resources = Many<Resource>(n, i => new DirectorResource { Name = $"d{i}", VirtualServices = [$"s{i}"] }),
            },
        ],
        VirtualServices = Many(n, i => Samples.Service with
        {
            Name = $"s{i}",
            Port = i + 1,
            Check = new HealthCheck { Password = $"secret{i}" },
            RealServers = [new RealServer { Address = "192.168.2.1", Weight = i == 0 ? weight : 1 }],
            Fallback = null,
        }),
        FenceDevices = Many(n, i => new FenceDevice { Name = $"f{i}", Agent = "fence_apc", Nodes = ["lvs-master"] }),
        FenceLevels = Many(n, i => new FenceLevel { Name = $"l{i}", Nodes = ["lvs-master"], Devices = [$"f{i}"] }),
    };

    private Counted<T> Many<T>(int n, Func<int, T> make) => new([.. Enumerable.Range(0, n).Select(make)], this);

    private sealed class Counted<T>(T[] entries, LargeTopologyTests test) : IReadOnlyList<T>
    {
        public int Count => entries.Length;

        public T this[int index]
        {
            get
            {
                test._reads++;
                return entries[index];
            }
        }

        public IEnumerator<T> GetEnumerator() => Enumerable.Range(0, Count).Select(i => this[i]).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
