using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Linux.Processes;

namespace ClusterPortal.Agent.Host.State.Control;

/// <summary>The control socket (mode 0600): one request and one answer per connection, one connection at a time.</summary>
public sealed class ControlServer : IDisposable
{
    private const int LongestRequest = 32 * 1024 * 1024; // it can hold a revision
    private const int Timeout = 5_000;

    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly string _path;
    private int _disposed;
    private readonly Func<ControlRequest, ControlResponse> _answer;

    /// <param name="succeeds">The agent that had the socket has handed its place to this one.</param>
    /// <exception cref="AgentException">Another agent has it, or the path is too long.</exception>
    public ControlServer(string path, Func<ControlRequest, ControlResponse> answer, bool succeeds = false)
    {
        _path = path;
        _answer = answer;
        if (Encoding.UTF8.GetByteCount(path) > 107) // sockaddr_un.sun_path, unix(7)
            throw new AgentException($"The control socket's path {path} is longer than 107 bytes. Choose a shorter --state-dir.");
        if (!succeeds && Answers(path))
            throw new AgentException($"Another agent already runs on the state directory {Path.GetDirectoryName(path)}. Stop it first, or give another --state-dir.");
        try
        {
            Bind(path);
        }
        catch (Exception e) when (e is IOException or SocketException { SocketErrorCode: not SocketError.AddressAlreadyInUse })
        {
            Bind(_path = ControlPaths.FallbackOf(path));
        }

        File.SetUnixFileMode(_path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        _listener.Listen(8);
        _ = Threads.Start("control", Serve);
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
            return; // the path may be another process's by now
        _listener.Dispose();
        try
        {
            File.Delete(_path);
        }
        catch (IOException)
        {
            // The disk has become read-only. Nobody listens there any more, which the next agent finds out.
        }
    }

    private void Bind(string path)
    {
        File.Delete(path);
        _listener.Bind(new LastingEndPoint(path));
    }

    internal static bool Answers(string path)
    {
        try
        {
            ControlPaths.Connect(path).Dispose();
            return true;
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            return false;
        }
    }

    private void Serve()
    {
        while (true)
        {
            try
            {
                using var peer = _listener.Accept();
                peer.ReceiveTimeout = peer.SendTimeout = Timeout;
                using var stream = new NetworkStream(peer);
                Send(stream, Answer(ReadLine(stream)));
            }
            catch (Exception e) when (e is ObjectDisposedException or SocketException { SocketErrorCode: SocketError.OperationAborted or SocketError.Interrupted or SocketError.InvalidArgument })
            {
                return;
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.TooManyOpenSockets)
            {
                Thread.Sleep(100); // the connection stays in the queue, so the next attempt would fail at once
            }
            catch (Exception e) when (e is IOException or SocketException)
            {
                // The person at the other end has gone.
            }
        }
    }

    private void Send(NetworkStream stream, ControlResponse answer)
    {
        // The next process removes the socket's file. That may wait for the disk, and nobody renews the lease until the answer is there.
        if (answer.Farewell is not null && Interlocked.Exchange(ref _disposed, 1) == 0)
            _listener.Dispose();
        try
        {
            stream.Write(NestedJson.Line(answer, ControlJson.Default.ControlResponse));
        }
        finally
        {
            answer.Farewell?.Invoke();
        }
    }

    private ControlResponse Answer(ReadOnlySpan<byte> line)
    {
        try
        {
            return JsonSerializer.Deserialize(line, ControlJson.Default.ControlRequest) is { } request
                ? _answer(request)
                : new ControlResponse(false, Error: "An empty request.");
        }
        catch (JsonException)
        {
            return new ControlResponse(false, Error: "Not a request.");
        }
        catch (Exception e)
        {
            // Whatever a question meets, the agent goes on: addresses hang on it.
            return new ControlResponse(false, Error: $"The agent could not answer: {e.Message}");
        }
    }

    private static ReadOnlySpan<byte> ReadLine(NetworkStream stream)
    {
        var buffer = new byte[4096];
        var length = 0;
        for (int n; length < buffer.Length && (n = stream.Read(buffer.AsSpan(length))) > 0;)
        {
            if (buffer.AsSpan(length, n).IndexOf((byte)'\n') is >= 0 and var end)
                return buffer.AsSpan(0, length + end);
            length += n;
            if (length == buffer.Length && length < LongestRequest)
                Array.Resize(ref buffer, length * 2);
        }

        return [];
    }
}
