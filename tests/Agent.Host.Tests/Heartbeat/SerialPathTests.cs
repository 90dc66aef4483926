using System.Diagnostics;
using System.Globalization;
using ClusterPortal.Agent.Host.Peers.Heartbeat;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Heartbeat;

/// <summary>Over real pseudoterminals.</summary>
public sealed class SerialPathTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly NullModem _cable = new();
    private readonly SerialPath[] _ends;
    private readonly byte[] _buffer = new byte[PacketGate.BufferLength];

    public SerialPathTests() => _ends = [Open(0), Open(1)];

    public void Dispose()
    {
        foreach (var end in _ends)
            end.Dispose();
        _cable.Dispose();
    }

    [Fact]
    public void Packets_cross_the_cable_both_ways()
    {
        var packet = new byte[900];
        new Random(1).NextBytes(packet);
        Assert.Equal(0, _ends[0].Send(packet));
        Assert.Equal(packet, Next(_ends[1]));
        Assert.Equal(0, _ends[1].Send(packet.AsSpan(0, 100)));
        Assert.Equal(packet[..100], Next(_ends[0]));
    }

    [Fact]
    public void While_the_line_is_busy_only_the_newest_waits()
    {
        _ends[0].Send(new byte[1000]); // half a second at 19,200 bit/s
        Assert.Equal(Agent.Core.Model.Instant.Never, _ends[0].FlushAt);
        _ends[0].Send([1]);
        _ends[0].Send([2]);
        Assert.NotEqual(Agent.Core.Model.Instant.Never, _ends[0].FlushAt);
        _ends[0].Flush();
        Assert.Equal(1000, Next(_ends[1]).Length);
        Assert.Equal([2], Next(_ends[1]));
    }

    [Fact]
    public void A_packet_longer_than_the_kernels_buffer_is_sent_in_parts_before_the_next()
    {
        var packet = new byte[60_000];
        new Random(1).NextBytes(packet);
        Assert.Equal(0, _ends[0].Send(packet));
        _ends[0].Send([1]);
        var arrived = new List<byte[]>();
        Assert.True(SpinWait.SpinUntil(() =>
        {
            var length = _ends[1].Receive(_buffer);
            if (length == Reception.Nothing && _ends[0].FlushAt != Agent.Core.Model.Instant.Never)
                _ends[0].Flush();
            else if (length != Reception.Nothing)
                arrived.Add(_buffer[..Math.Max(0, length)]);
            return arrived.Count == 2;
        }, Patience));
        Assert.Equal([packet, [1]], arrived);
    }

    [Fact]
    public void Noise_is_told_and_the_next_packet_comes_through()
    {
        _cable.Noise(1, [1, 2, 0x7d, 3, 4, 5, 6, 7, 0x7e]);
        Assert.Equal(Reception.Noise, NextWord(_ends[1]));
        _ends[0].Send([7, 0x7e, 0x7d]);
        Assert.Equal([7, 0x7e, 0x7d], Next(_ends[1]));
    }

    [Theory]
    [InlineData(9_600)]
    [InlineData(115_200)]
    [InlineData(460_800)]
    public void The_line_runs_at_the_declared_speed(int baud)
    {
        var device = _cable.Devices[0];
        using var path = SerialPath.Open(new HeartbeatPath { Name = "com", Kind = PathKind.Serial, Device = device, Baud = baud });
        var start = new ProcessStartInfo("stty", ["-F", device, "speed"]) { UseShellExecute = false, RedirectStandardOutput = true };
        using var stty = Process.Start(start)!;
        Assert.Equal(baud, int.Parse(stty.StandardOutput.ReadToEnd(), CultureInfo.InvariantCulture));
    }

    [Fact]
    public void A_line_that_is_hung_up_says_so()
    {
        _cable.HangUp();
        Assert.Equal(Reception.Gone, NextWord(_ends[0]));
    }

    [Fact]
    public void What_is_no_line_is_refused_with_its_name()
    {
        var refusal = Assert.Throws<KernelException>(() => SerialPath.Open(new HeartbeatPath { Name = "com", Kind = PathKind.Serial, Device = "/dev/null" }));
        Assert.Contains("/dev/null", refusal.Message, StringComparison.Ordinal);
    }

    private SerialPath Open(int end) => SerialPath.Open(new HeartbeatPath { Name = "com", Kind = PathKind.Serial, Device = _cable.Devices[end] });

    private byte[] Next(SerialPath path)
    {
        var length = NextWord(path);
        Assert.True(length >= 0, $"{length} is no packet");
        return _buffer[..length];
    }

    private int NextWord(SerialPath path)
    {
        var length = Reception.Nothing;
        Assert.True(SpinWait.SpinUntil(() => (length = path.Receive(_buffer)) != Reception.Nothing, Patience), "nothing came");
        return length;
    }
}
