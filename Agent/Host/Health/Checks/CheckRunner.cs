using System.Net.NetworkInformation;
using System.Net.Sockets;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Checks;

/// <summary>One attempt of one health check.</summary>
public static class CheckRunner
{
    /// <summary>Never throws for what the server does.</summary>
    /// <param name="target">Who is asked, and what.</param>
    /// <param name="negotiate">False: only connect, though the check negotiates (ldirectord's combined check).</param>
    /// <param name="time">The clock of its timeout.</param>
    /// <param name="cancellationToken">Ends it without a result.</param>
    public static async Task<CheckOutcome> RunAsync(CheckTarget target, bool negotiate, TimeProvider time, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMilliseconds(target.Check.TimeoutMs), time);
        await using var ended = cancellationToken.UnsafeRegister(static source => ((CancellationTokenSource)source!).Cancel(), deadline);
        var attempt = new Attempt(target, time, deadline.Token);
        var began = time.GetTimestamp();
        bool ok, counts = true;
        Sentence detail;
        Exception? cause = null;
        try
        {
            (ok, detail) = (true, await RunAsync(attempt, negotiate));
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            (ok, detail) = (false, CheckOutcome.TooLate(target.Check.TimeoutMs));
        }
        catch (TimeoutException) when (target.ConnectTimeoutMs is { } limit)
        {
            (ok, detail) = (false, CheckOutcome.TooLate(limit));
        }
#pragma warning disable CA1031 // whatever a server makes a decoder throw, it speaks against that server and never ends the agent
        catch (Exception e)
#pragma warning restore CA1031
        {
            cause = e.GetBaseException();
            (ok, detail) = (false, cause is SocketException socket ? SocketTrouble.Words(socket.NativeErrorCode) : Detail(cause));
            counts = cause is SocketException refused ? !SocketTrouble.IsOurs(refused.NativeErrorCode) : cause is not UnaskedException;
        }
        return new CheckOutcome(ok, detail, time.GetElapsedTime(began), attempt.Heard, attempt.Certificate,
            counts)
        {
            Weight = attempt.Weight,
            HttpStatus = attempt.HttpStatus,
            Failure = FailureOf(attempt, cause),
            LacksProgram = cause is UnaskedException { LacksProgram: true },

            // "Administratively prohibited" becomes EHOSTUNREACH with IPv4, and EACCES with IPv6.
            IsRejected = cause is SocketException { SocketErrorCode: SocketError.HostUnreachable or SocketError.AccessDenied },
        };
    }

    /// <summary>A server that hangs up without a word may only expect another protocol first, such as a PROXY header.</summary>
    private static TestFailure FailureOf(Attempt attempt, Exception? cause) => cause switch
    {
        SocketException { SocketErrorCode: SocketError.ConnectionRefused } => TestFailure.Refused,
        CheckFailedException when attempt.Check.Type is CheckType.Negotiate or CheckType.Command
            && cause.Message != Conversation.Closed().Message => TestFailure.Error,
        _ => attempt.IsConnected ? TestFailure.NoAnswer : TestFailure.Unreachable,
    };

    /// <summary>A message that needs no shortening is passed on itself, so that it keeps its key.</summary>
    internal static Sentence Detail(Exception cause) =>
        CheckOutcome.Readable(cause.Message) is var readable && cause is CheckFailedException failed && readable == cause.Message
            ? failed.Said
            : Sentence.Verbatim(readable);

    private static Task<Sentence> RunAsync(Attempt attempt, bool negotiate) => attempt.Check.Type switch
    {
        CheckType.On => Task.FromResult<Sentence>($"always on"),
        CheckType.Off => throw new CheckFailedException($"off"),
        CheckType.Ping => PingAsync(attempt),
        CheckType.Command => CommandCheck.RunAsync(attempt),
        CheckType.Negotiate when negotiate => NegotiateAsync(attempt),
        // As ldirectord: there is nothing to connect to with UDP.
        _ => attempt.Target.Protocol == IpvsProtocol.Udp ? PingAsync(attempt) : ConnectAsync(attempt),
    };

    private static Task<Sentence> NegotiateAsync(Attempt attempt) => attempt.Check.Service switch
    {
        "http" => HttpCheck.RunAsync(attempt, tls: false, proxy: false),
        "https" => HttpCheck.RunAsync(attempt, tls: true, proxy: false),
        "http_proxy" => HttpCheck.RunAsync(attempt, tls: false, proxy: true),
        "ftp" => FtpCheck.RunAsync(attempt),
        "smtp" or "submission" => SmtpCheck.RunAsync(attempt),
        "pop" => PopCheck.RunAsync(attempt, tls: false),
        "pops" => PopCheck.RunAsync(attempt, tls: true),
        "imap" => ImapCheck.RunAsync(attempt, tls: false),
        "imaps" => ImapCheck.RunAsync(attempt, tls: true),
        "nntp" => NntpCheck.RunAsync(attempt),
        "ldap" => LdapCheck.RunAsync(attempt, tls: false),
        "ldaps" => LdapCheck.RunAsync(attempt, tls: true),
        "dns" => DnsCheck.RunAsync(attempt),
        "mysql" => MySqlCheck.RunAsync(attempt),
        "pgsql" => PgSqlCheck.RunAsync(attempt),
        "sip" => SipCheck.RunAsync(attempt),
        "radius" => RadiusCheck.RunAsync(attempt),
        "simpletcp" => SimpleTcpCheck.RunAsync(attempt),
        var other => throw new CheckFailedException($"there is no service {other}"),
    };

    private static async Task<Sentence> ConnectAsync(Attempt attempt)
    {
        var server = attempt.Target.Server;
        using var socket = new Socket(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(server, attempt.Deadline);
        return CheckOutcome.Connected;
    }

    private static async Task<Sentence> PingAsync(Attempt attempt)
    {
        using var ping = new Ping();
        var reply = await ping.SendPingAsync(attempt.Target.Server.Address, TimeSpan.FromMilliseconds(attempt.Check.TimeoutMs), cancellationToken: attempt.Deadline);
        return reply.Status switch
        {
            IPStatus.Success => (Sentence)$"echo reply",
            IPStatus.TimedOut => throw new CheckFailedException($"no echo reply"),
            var status => throw new CheckFailedException($"no echo reply: {status}"),
        };
    }
}
