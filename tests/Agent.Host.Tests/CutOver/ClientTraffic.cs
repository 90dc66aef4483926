using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Agent.Host.Tests.CutOver;

/// <summary>One established connection to the VIP on host 1, and a ping every 5 ms.</summary>
internal sealed class ClientTraffic : IDisposable
{
    private readonly Socket _client;
    private readonly Socket _server;
    private readonly Process _ping;
    private readonly List<int> _replies = [];

    public ClientTraffic(TestNetwork lab, int client)
    {
        using NamespaceThread near = new(lab.Host(client)), far = new(lab.Host(1));
        using var listener = far.Run(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        listener.Bind(new IPEndPoint(IPAddress.Any, 80));
        listener.Listen();
        _client = near.Run(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        _client.Connect(AgentCluster.Vip, 80);
        _server = listener.Accept();
        _client.ReceiveTimeout = _server.ReceiveTimeout = 120_000;
        _ping = Process.Start(
            new ProcessStartInfo("ip", ["netns", "exec", lab.Host(client), "ping", "-ni", "0.005", AgentCluster.Vip.ToString()])
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
            })!;
        _ping.OutputDataReceived += (_, line) => Note(line.Data ?? "");
        _ping.BeginOutputReadLine();
        WaitForReply();
    }

    public void AssertConnected()
    {
        var received = new byte[1];
        _client.Send([7]);
        _server.Send(received, _server.Receive(received), SocketFlags.None);
        Assert.Equal(1, _client.Receive(received));
    }

    /// <summary>Every ping so far was answered exactly once.</summary>
    public void AssertNothingLost()
    {
        AssertConnected();
        WaitForReply();
        lock (_replies)
            Assert.Equal(Enumerable.Range(1, _replies.Count), _replies.Order());
    }

    public void Dispose()
    {
        _ping.Kill();
        _ping.WaitForExit();
        _ping.Dispose();
        _client.Dispose();
        _server.Dispose();
    }

    private void WaitForReply()
    {
        var before = _replies.Count;
        Wait.Until(() => _replies.Count > before, () => "the VIP does not answer");
    }

    private void Note(string line)
    {
        if (!line.Contains("bytes from", StringComparison.Ordinal))
            return;
        lock (_replies)
            _replies.Add(int.Parse(line.Split("icmp_seq=")[1].Split(' ')[0], CultureInfo.InvariantCulture));
    }
}
