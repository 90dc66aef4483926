namespace ClusterPortal.Checks.Tests.Servers;

public sealed class MariaDb() : ServerProcess("mariadbd", 3306)
{
    private const string Scripts = "/usr/share/mysql/";

    protected override IReadOnlyList<string> Prepare()
    {
        Authority.Issue(Folder, TimeSpan.FromDays(30));
        Directory.CreateDirectory(Path.Combine(Folder, "data"));
        string[] common = [Program, "--no-defaults", "--user=root", $"--datadir={Folder}/data", "--innodb-buffer-pool-size=8M", "--innodb-log-file-size=4M"];
        // What mariadb-install-db does; it lies in another package than what it needs.
        Run([.. common, "--bootstrap"], "CREATE DATABASE mysql;\nUSE mysql;\nSET @auth_root_socket=NULL;\n" + string.Concat(
            new[] { "mysql_system_tables.sql", "mysql_performance_tables.sql", "mysql_system_tables_data.sql" }.Select(f => File.ReadAllText(Scripts + f))));
        var users = Write("users.sql", "CREATE DATABASE shop;\nCREATE USER 'probe'@'%' IDENTIFIED BY 'geheim';\nGRANT ALL ON shop.* TO 'probe'@'%';");
        return [.. common, $"--bind-address={Address}", $"--port={Port}", $"--socket={Folder}/socket", $"--init-file={users}", "--skip-name-resolve", $"--ssl-cert={Folder}/certificate.pem", $"--ssl-key={Folder}/key.pem"];
    }
}

/// <summary>MySQL itself, where its makers' packages put it: Debian has MariaDB alone, which does not know caching_sha2_password.</summary>
public sealed class MySql() : ServerProcess(Installed, 3306)
{
    public const string Installed = "/usr/local/mysql/bin/mysqld";

    protected override IReadOnlyList<string> Prepare()
    {
        string[] common = [Program, "--no-defaults", "--user=root", $"--datadir={Folder}/data"];
        Run([.. common, "--initialize-insecure"]);
        var users = Write("users.sql", "CREATE DATABASE shop;\nCREATE USER 'probe'@'%' IDENTIFIED WITH caching_sha2_password BY 'geheim';\nGRANT ALL ON shop.* TO 'probe'@'%';");
        return [.. common, $"--bind-address={Address}", $"--port={Port}", $"--socket={Folder}/socket", "--mysqlx=OFF", $"--init-file={users}"];
    }
}

public sealed class PostgreSql() : ServerProcess("postgres", 5432)
{
    public const string Versions = "/usr/lib/postgresql";

    private static readonly string[] AsOwner = ["/usr/bin/setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups"];

    protected override IReadOnlyList<string> Prepare()
    {
        Authority.Issue(Folder, TimeSpan.FromDays(30));
        File.SetUnixFileMode(Path.Combine(Folder, "key.pem"), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        Run(["/bin/chown", "postgres", Path.Combine(Folder, "key.pem")]);
        var home = Writable("home");
        var data = Path.Combine(home, "data");
        Run([.. AsOwner, Path.Combine(Path.GetDirectoryName(Program)!, "initdb"), "-D", data, "-U", "postgres", "-A", "trust", "--no-sync", "-E", "UTF8", "--locale=C"]);
        File.WriteAllText(Path.Combine(data, "pg_hba.conf"), """
            host all old all md5
            host all clear all password
            hostnossl all encrypted all reject
            hostssl all plain all reject
            host all all all scram-sha-256

            """);
        Run([.. AsOwner, Program, "--single", "-D", data, "postgres"], """
            CREATE ROLE probe LOGIN PASSWORD 'geheim'
            CREATE ROLE clear LOGIN PASSWORD 'geheim'
            CREATE ROLE encrypted LOGIN PASSWORD 'geheim'
            CREATE ROLE plain LOGIN PASSWORD 'geheim'
            SET password_encryption = 'md5'
            CREATE ROLE old LOGIN PASSWORD 'geheim'

            """);
        return [.. AsOwner, Program, "-D", data, "-c", $"listen_addresses={Address}", "-c", $"port={Port}", "-c", $"unix_socket_directories={home}", "-c", "fsync=off",
            "-c", "ssl=on", "-c", $"ssl_cert_file={Folder}/certificate.pem", "-c", $"ssl_key_file={Folder}/key.pem"];
    }

    // Before that it listens, and refuses.
    protected override bool IsReady() => HasSaid("ready to accept connections");
}
