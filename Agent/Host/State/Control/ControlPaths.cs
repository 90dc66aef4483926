using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace ClusterPortal.Agent.Host.State.Control;

/// <summary>Where the control socket is: in the state directory, or in /run if that disk is read-only or out of inodes.</summary>
internal static class ControlPaths
{
    public static string FallbackOf(string path) =>
        $"/run/clusterportal-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(path)).AsSpan(0, 16))}.sock";

    /// <summary>To another user than the agent's, the socket seems to be missing.</summary>
    public static bool IsForbidden(string stateDirectory)
    {
        try
        {
            File.GetAttributes(Path.Combine(stateDirectory, "control.sock"));
            return false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e is UnauthorizedAccessException;
        }
    }

    /// <exception cref="IOException">There is no socket.</exception>
    /// <exception cref="SocketException">Nobody listens.</exception>
    public static Socket Connect(string path)
    {
        var fallback = FallbackOf(path);
        try
        {
            return ConnectTo(path);
        }
        catch (Exception e) when (e is IOException or SocketException && File.Exists(fallback))
        {
            return ConnectTo(fallback);
        }
    }

    private static Socket ConnectTo(string path)
    {
        if (!File.Exists(path))
            throw new IOException("there is no such socket");
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.ReceiveTimeout = socket.SendTimeout = 10_000;
            socket.Connect(new UnixDomainSocketEndPoint(path));
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
