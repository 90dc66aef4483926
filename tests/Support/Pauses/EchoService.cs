namespace ClusterPortal.Tests.Support;

/// <summary>
/// A server that answers every datagram and every byte of a connection with its host's number, and an OCF agent that starts it in 3 s.
/// </summary>
public sealed class EchoService
{
    public const int Port = 7_000;
    public const string Provider = "lab";
    public const string Type = "Echo";

    /// <summary>It holds the lock of its PID file while it runs, and returns once it listens.</summary>
    private const string Server = """
        #!/usr/bin/perl
        use Fcntl ':flock';
        use IO::Select;
        use IO::Socket::INET;
        my ($host, $port, $pid_file) = @ARGV;
        my $datagrams = IO::Socket::INET->new(LocalPort => $port, Proto => 'udp') or die $!;
        my $listener = IO::Socket::INET->new(LocalPort => $port, Listen => 16, ReuseAddr => 1) or die $!;
        open my $lock, '>', $pid_file or die $!;
        flock $lock, LOCK_EX;
        if (my $pid = fork) { print $lock $pid; exit }
        $SIG{PIPE} = 'IGNORE';
        my $sockets = IO::Select->new($datagrams, $listener);
        while (1) {
          for my $socket ($sockets->can_read) {
            my $question;
            if ($socket == $listener) { $sockets->add(scalar $listener->accept) }
            elsif ($socket == $datagrams) { send $socket, chr $host, MSG_DONTWAIT, recv($socket, $question, 1, 0) }
            elsif (sysread $socket, $question, 1) { syswrite $socket, chr $host }
            else { $sockets->remove($socket) }
          }
        }
        """;

    public EchoService(string ocfRoot)
    {
        OcfRoot = ocfRoot;
        ExecutableFile.Write($"{ocfRoot}/server", Server);
        ExecutableFile.Write($"{ocfRoot}/resource.d/{Provider}/{Type}", $$"""
            #!/bin/sh
            host=$(cut -c17 /sys/class/net/eth0/address)
            own={{ocfRoot}}/$host.pid
            runs() { [ -e "$1" ] && ! flock --shared --nonblock "$1" true; }
            case $1 in
              meta-data) echo '<resource-agent name="{{Type}}"><version>1.1</version><parameters/></resource-agent>' ;;
              monitor) runs "$own" || exit 7 ;;
              start)
                if runs "$own"; then exit 0; fi
                echo "start $host" >>{{Log}}
                for other in {{ocfRoot}}/*.pid; do
                  if runs "$other"; then echo "beside $other" >>{{Log}}; fi
                done
                sleep 3
                {{LaunchLine("$host")}} ;;
              stop)
                runs "$own" || exit 0
                kill "$(cat "$own")"
                flock --shared "$own" echo "stop $host" >>{{Log}} ;;
            esac
            """);
        File.WriteAllText(Log, "");
    }

    public string OcfRoot { get; }

    /// <value>For example "start 1" and "stop 1". "beside …" follows a start while another copy runs.</value>
    public IReadOnlyList<string> Journal => File.ReadAllLines(Log);

    public int Starts => Journal.Count(line => line.StartsWith("start", StringComparison.Ordinal));

    private string Log => OcfRoot + "/journal";

    /// <summary>A shell line that starts the server at once, without the OCF agent.</summary>
    public string LaunchLine(string host) => $"setsid -w {OcfRoot}/server {host} {Port} {OcfRoot}/{host}.pid </dev/null >/dev/null 2>&1";
}
