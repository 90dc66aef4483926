using System.Globalization;
using System.Net.Sockets;
using System.Text;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>sd_notify(3) without libsystemd: one datagram to the socket that systemd names. Does nothing elsewhere.</summary>
public static class SystemdNotify
{
    /// <summary>Half of WatchdogSec=, the interval at which to send <see cref="Watchdog"/>; null when systemd does not watch.</summary>
    public static TimeSpan? WatchdogInterval =>
        long.TryParse(Environment.GetEnvironmentVariable("WATCHDOG_USEC"), CultureInfo.InvariantCulture, out var µs) && µs > 0
        && Environment.GetEnvironmentVariable("WATCHDOG_PID") is var pid && (pid is null || pid == Environment.ProcessId.ToString(CultureInfo.InvariantCulture))
            ? TimeSpan.FromMicroseconds(µs / 2.0)
            : null;

    public static bool Ready(string? status = null) => Send(status is null ? "READY=1" : $"READY=1\nSTATUS={status}");

    public static bool Stopping() => Send("STOPPING=1");

    /// <summary>The start or stop under way may take this much longer from now.</summary>
    public static bool ExtendTimeout(TimeSpan time) =>
        Send(string.Create(CultureInfo.InvariantCulture, $"EXTEND_TIMEOUT_USEC={(long)time.TotalMicroseconds}"));

    public static bool Watchdog() => Send("WATCHDOG=1");

    public static bool Status(string text) => Send("STATUS=" + text);

    private static bool Send(string message)
    {
        if (Environment.GetEnvironmentVariable("NOTIFY_SOCKET") is not { Length: > 1 } path)
            return false;

        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            var address = path[0] == '@' ? "\0" + path[1..] : path; // '@' is the abstract namespace
            socket.SendTo(Encoding.UTF8.GetBytes(message), new UnixDomainSocketEndPoint(address));
            return true;
        }
        catch (SocketException)
        {
            return false; // a moment without a descriptor or memory must not end the agent
        }
    }
}
