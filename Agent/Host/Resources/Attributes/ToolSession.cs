using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Attributes;

/// <summary>
/// Answers the tool calls of one OCF action, one at a time. The socket ends with the action, so a process that outlives it writes nothing.
/// </summary>
internal sealed class ToolSession : IDisposable
{
    private const int LongestCall = 16_384;

    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly CancellationTokenSource _end = new();
    private readonly ConcurrentDictionary<string, string?> _refusals = new(StringComparer.Ordinal);
    private readonly AttributeTools _attributes;
    private readonly StatusTools _status;

    /// <param name="folder">Only root may enter it.</param>
    /// <exception cref="IOException">The socket cannot be created.</exception>
    public ToolSession(string folder, AttributeClient client, ClusterTopology? topology, OcfResource clone, AgentCall call)
    {
        _attributes = new(client, topology, clone.Name, _end.Token)
        {
            AcceptsStale = call.IsLeaving(client.Node),
            DiscardsWrites = WouldEnterElection(clone, call),
        };
        _status = new(client, topology, clone, _end.Token);
        SocketPath = Path.Combine(folder, Path.GetRandomFileName());
        try
        {
            _listener.Bind(new UnixDomainSocketEndPoint(SocketPath));
            _listener.Listen(16);
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            Dispose();
            throw new IOException($"{SocketPath}: {e.Message}", e);
        }

        _ = Threads.Start("ocf tools", Serve);
    }

    public string SocketPath { get; }

    /// <value>
    /// A call that was refused. The shell library of resource-agents gives crm_mon the output of cibadmin, which ours does not need.
    /// </value>
    public string? Refused =>
        _refusals.Values.FirstOrDefault(call => call is not null && !(call == "cibadmin -Q" && _refusals.ContainsKey("crm_mon")));

    public void Dispose()
    {
        _end.Cancel();
        _listener.Dispose();
    }

    /// <summary>
    /// Unlike Pacemaker, we prove a demotion with a single monitor, also before a stop. In it, the mariadb agent enters its copy for the
    /// next election. The others would then elect that stopped copy, and never another.
    /// </summary>
    private static bool WouldEnterElection(OcfResource clone, AgentCall call) =>
        clone.Type == "mariadb" && call is { Verb: "monitor", Role: null } && call.Interval > TimeSpan.Zero;

    private void Serve()
    {
        var buffer = new byte[LongestCall];
        while (!_end.IsCancellationRequested)
        {
            try
            {
                using var stream = new NetworkStream(_listener.Accept(), ownsSocket: true) { ReadTimeout = 5_000, WriteTimeout = 5_000 };
                var length = stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
                var words = Encoding.UTF8.GetString(buffer, 0, length).Split('\0');
                if (length == 0)
                    continue;
                var answer = length < buffer.Length ? Answer(words[0], words[1..]) : ToolAnswer.Unsupported(words[0] + " at this length");
                _refusals[words[0]] = answer.Refused ?? _refusals.GetValueOrDefault(words[0]);
                stream.Write(Encoding.UTF8.GetBytes($"{(char)answer.ExitCode}{answer.Output}\0{answer.Error}"));
            }
            catch (Exception e) when (e is IOException or SocketException or ObjectDisposedException)
            {
                // The caller was killed, or no descriptor is free.
                _end.Token.WaitHandle.WaitOne(TimeSpan.FromMilliseconds(10));
            }
        }
    }

    private ToolAnswer Answer(string tool, string[] arguments) => tool switch
    {
        "crm_attribute" or "crm_master" => _attributes.CrmAttribute(tool, arguments),
        "attrd_updater" => _attributes.AttrdUpdater(arguments),
        "crm_node" => _status.CrmNode(arguments),
        "crm_resource" => _status.CrmResource(arguments),
        "crm_mon" => _status.CrmMon(arguments),
        _ => ToolAnswer.Unsupported($"{tool} {new ToolArguments(arguments).Unknown}".TrimEnd()),
    };
}
