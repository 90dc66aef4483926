using System.Text;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Directing;

/// <summary>The agent's reading of <c>/proc/net/ip_vs_conn</c>. The lab has the kernel's own.</summary>
public sealed class ConnectionListTests
{
    private const string Six = "2001:0db8:0000:0000:0000:0000:0000";
    private const string Line = "TCP C6336407 0001 C0000201 0050 C000020B 0050 ESTABLISHED     899\n";

    /// <summary>Each entry has its number as the client's port.</summary>
    private const string Table = "Pro FromIP   FPrt ToIP     TPrt DestIP   DPrt State       Expires PEName PEData\n" + Line + $"""
        TCP C6336481 0002 C0000201 0050 C000020C 0050 FIN_WAIT        100
        UDP C6336407 0003 C0000201 0050 C000020B 0050 UDP             299
        TCP C6336407 0004 C0000201 0015 C000020B 0015 ESTABLISHED     899
        TCP C6336407 0005 C0000201 9C40 C000020B 9C40 ESTABLISHED     899
        TCP {Six}:00a7 0006 {Six}:0001 0050 C000020B 0050 SYN_RECV         59
        TCP C6336407 0007 C0000202 01BB C000020D 01BB ESTABLISHED     899
        IP  C6336407 0008 00000007 0000 C000020D 0000 ASSURED         299
        IP  C6336407 0009 00000008 0000 C000020D 0000 ASSURED         299

        """;

    private static readonly ClusterTopology Topology = new()
    {
        Name = "t",
        VirtualServices =
        [
            new() { Name = "web", Address = "192.0.2.1", Port = 80 },
            new() { Name = "udp", Address = "192.0.2.1", Port = 80, Protocol = IpvsProtocol.Udp },
            new() { Name = "ftp", Address = "192.0.2.1", Port = 21 },
            new() { Name = "six", Address = "2001:db8::1", Port = 80 },
            new() { Name = "mark", Fwmark = 7, RealServers = [new() { Address = "192.0.2.13" }] },
        ],
    };

    private readonly StubbornIpvs _ipvs = new() { ConnectionTable = () => new MemoryStream(Encoding.ASCII.GetBytes(Table)) };
    private readonly SteppingClock _clock = new();
    private readonly ConnectionLister _lister;

    public ConnectionListTests() => _lister = new("lb1", _ipvs, () => Topology, _clock);

    [Theory]
    [InlineData("web", null, null, null, "1 2")]
    [InlineData("udp", null, null, null, "3")]
    [InlineData("ftp", null, "192.0.2.11:21", null, "4 5")]
    [InlineData("six", "2001:db8::/64", null, null, "6")]
    [InlineData("six", "0.0.0.0/0", null, null, "")]
    [InlineData("mark", null, null, null, "7 8")]
    [InlineData("web", "198.51.100.7/32", null, null, "1")]
    [InlineData("web", "198.51.100.128/25", null, null, "2")]
    [InlineData("web", null, "192.0.2.12", null, "2")]
    [InlineData("web", null, "192.0.2.12:81", null, "")]
    [InlineData("web", null, null, "established", "1")]
    public void A_service_and_a_filter_select_their_entries(string service, string? client, string? server, string? state, string entries)
    {
        var list = List(service, new(client, server, state)).Connections!;
        Assert.Equal(entries, string.Join(' ', list.Connections.Select(one => one.Client.Split(':')[^1])));
        Assert.Equal((ConnectionListEnd.Complete, 9L), (list.End, list.Examined));
    }

    [Fact]
    public void A_list_is_cut_only_if_more_entries_match()
    {
        Assert.Equal(ConnectionListEnd.Complete, List("web", new(Limit: 2)).Connections!.End);
        var cut = List("web", new(Limit: 1)).Connections!;
        Assert.Equal(ConnectionListEnd.Limit, cut.End);
        var first = new ConnectionEntry("TCP", "198.51.100.7:1", "192.0.2.1:80", "192.0.2.11:80", "ESTABLISHED", 899);
        Assert.Equal([first], cut.Connections);
    }

    [Fact]
    public void A_million_entries_leave_no_garbage_to_collect()
    {
        _ipvs.ConnectionTable = () => new RepeatedLine(1_000_000);
        var filter = new ConnectionFilter("198.51.100.0/24", "192.0.2.11:80", "CLOSE");
        var before = GC.GetAllocatedBytesForCurrentThread();
        var list = List("web", filter).Connections!;
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 256 * 1024);
        Assert.Equal((ConnectionListEnd.Complete, 1_000_000L), (list.End, list.Examined));
    }

    [Fact]
    public void The_time_limit_ends_a_reading_and_the_list_says_so()
    {
        _ipvs.ConnectionTable = () => new RepeatedLine(long.MaxValue / Line.Length);
        _clock.Step = TimeSpan.FromSeconds(1);
        Assert.Equal(ConnectionListEnd.Time, List("udp", new()).Connections!.End);
    }

    [Fact]
    public void A_second_reading_and_a_kernel_without_ipvs_are_refused_with_the_reason()
    {
        CommandResult? second = null;
        _ipvs.ConnectionTable = () =>
        {
            second = _lister.ListForPortalAsync(Command("web", new())).GetAwaiter().GetResult();
            return Stream.Null;
        };
        Assert.True(List("web", new()).Ok);
        Assert.Contains("for another request", second?.Error, StringComparison.Ordinal);
        _ipvs.Available = false;
        Assert.Contains("IPVS is not available", List("web", new()).Error, StringComparison.Ordinal);
    }

    private static AgentCommand Command(string service, ConnectionFilter filter) =>
        new(Guid.Empty, ConnectionList.Verb) { Service = service, Filter = filter };

    private CommandResult List(string service, ConnectionFilter filter) => _lister.ListForMember(Command(service, filter));

    /// <summary>Advances only when it is read.</summary>
    private sealed class SteppingClock : TimeProvider
    {
        private long _ticks;

        public TimeSpan Step { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _ticks += Step.Ticks;
    }

    /// <summary>Fills each buffer, so that most reads end within a line.</summary>
    private sealed class RepeatedLine(long count) : MemoryStream
    {
        private long _sent;

        public override int Read(Span<byte> buffer)
        {
            var length = (int)Math.Min(buffer.Length, (count * Line.Length) - _sent);
            for (var i = 0; i < length; i++)
                buffer[i] = (byte)Line[(int)(_sent++ % Line.Length)];
            return length;
        }
    }
}
