using System.Net.Sockets;
using System.Text.Json;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Agent.Linux.Time;

namespace ClusterPortal.Agent.Host.State.Control;

/// <summary>
/// Gives a <see cref="StatusSummary"/> to whoever connects, and reads nothing from them. The socket is abstract (unix(7)), because other
/// users cannot enter the state directory.
/// </summary>
internal sealed class SummarySocket : IDisposable
{
    private const int SolSocket = 1, SoPeerCred = 17; // asm-generic/socket.h

    /// <summary>Nobody listens for a moment while the agent restarts in place.</summary>
    private static readonly TimeSpan LongestRestart = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan AgainAfter = TimeSpan.FromMilliseconds(200);

    private readonly Socket _listener = Open();

    public SummarySocket(string stateDirectory, Func<StatusSummary> read) =>
        _ = Threads.Start("summary", () => Serve(AddressOf(stateDirectory), read));

    /// <exception cref="AgentException">No agent answers.</exception>
    public static StatusSummary Read(string stateDirectory)
    {
        StatusSummary? summary = null;
        return Polling.Until(() => (summary = TryRead(stateDirectory)) is not null, LongestRestart, AgainAfter) ? summary!
            : throw new AgentException("No agent answers. Check that it runs.", ExitCodes.NotRunning);
    }

    public void Dispose() => _listener.Dispose();

    private static Socket Open() => new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

    private static UnixDomainSocketEndPoint AddressOf(string stateDirectory) =>
        new('\0' + ControlPaths.FallbackOf(Path.Combine(Path.GetFullPath(stateDirectory), "summary")));

    private static StatusSummary? TryRead(string stateDirectory)
    {
        try
        {
            using var socket = Open();
            socket.ReceiveTimeout = socket.SendTimeout = 10_000;
            socket.Connect(AddressOf(stateDirectory));
            // Anyone could take the name while the agent is down, and report health.
            var credentials = new byte[3 * sizeof(int)]; // struct ucred: pid, uid, gid
            socket.GetRawSocketOption(SolSocket, SoPeerCred, credentials);
            using var stream = new NetworkStream(socket);
            return BitConverter.ToInt32(credentials, sizeof(int)) != 0 ? null
                : JsonSerializer.Deserialize(stream, ControlJson.Default.StatusSummary);
        }
        catch (Exception e) when (e is SocketException or IOException or JsonException)
        {
            return null;
        }
    }

    private void Serve(UnixDomainSocketEndPoint address, Func<StatusSummary> read)
    {
        while (true)
        {
            try
            {
                if (!_listener.IsBound)
                    _listener.Bind(address);
                _listener.Listen(8);
                using var reader = _listener.Accept();
                reader.SendTimeout = 1_000;
                reader.Send(JsonSerializer.SerializeToUtf8Bytes(read(), ControlJson.Default.StatusSummary));
            }
            catch (ObjectDisposedException)
            {
                return;
            }
            catch (Exception)
            {
                // The reader has gone, or the previous process still has the name. No question may end the agent.
                Thread.Sleep(AgainAfter);
            }
        }
    }
}
