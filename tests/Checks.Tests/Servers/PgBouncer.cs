namespace ClusterPortal.Checks.Tests.Servers;

/// <summary>Without a server behind it: it asks for the password itself.</summary>
public sealed class PgBouncer() : ServerProcess("pgbouncer", 6432)
{
    protected override IReadOnlyList<string> Prepare() =>
    [
        Program, "--user=postgres", Write("pgbouncer.ini", $"""
            [databases]
            * = host={Address} port=1
            [pgbouncer]
            listen_addr = {Address}
            listen_port = {Port}
            unix_socket_dir =
            auth_type = scram-sha-256
            auth_file = {Write("users.txt", "\"probe\" \"geheim\"")}
            """),
    ];
}
