using System.Diagnostics;
using System.Net;

namespace ClusterPortal.Server.Tests.Mail;

/// <summary>A real mail server as a child of the test. It takes mail only from who signs in over an encrypted connection, and keeps it in its queue.</summary>
internal sealed class Exim : IAsyncDisposable
{
    public const string Path = "/usr/sbin/exim4";
    public const int StartTls = 2525;
    public const int Tls = 2465;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cpm");
    private readonly Process _process;

    public Exim()
    {
        // It becomes another user.
        _folder.UnixFileMode = (UnixFileMode)0b111_101_101;
        Spool.UnixFileMode = (UnixFileMode)0b111_111_111;
        Authority.Issue(_folder.FullName, TimeSpan.FromDays(1), address: Address);
        var configuration = System.IO.Path.Combine(_folder.FullName, "exim.conf");
        File.WriteAllText(configuration, $$$"""
            primary_hostname = mail.test
            spool_directory = {{{Spool.FullName}}}
            log_file_path = {{{Spool.FullName}}}/%slog
            local_interfaces = {{{Address}}}
            daemon_smtp_ports = {{{StartTls}}} : {{{Tls}}}
            tls_on_connect_ports = {{{Tls}}}
            tls_advertise_hosts = *
            tls_certificate = {{{_folder.FullName}}}/certificate.pem
            tls_privatekey = {{{_folder.FullName}}}/key.pem
            keep_environment =
            host_lookup =
            rfc1413_query_timeout = 0s
            queue_only = true
            acl_smtp_rcpt = recipient
            begin acl
            recipient:
              accept authenticated = *
                     encrypted = *
              deny message = sign in over TLS first
            begin authenticators
            plain:
              driver = plaintext
              public_name = PLAIN
              server_prompts = :
              server_condition = ${if eq{$auth2:$auth3}{portal:geheim}}
            """);
        _process = Process.Start("/usr/bin/timeout", ["--kill-after=5", "900", Path, "-bdf", "-oP", System.IO.Path.Combine(_folder.FullName, "pid"), "-C", configuration]);
    }

    public IPAddress Address { get; } = Loopback.Next();

    private DirectoryInfo Spool => _folder.CreateSubdirectory("spool");

    public async Task StartedAsync()
    {
        for (var since = Stopwatch.StartNew(); !Loopback.Answers(new(Address, StartTls)) || !Loopback.Answers(new(Address, Tls)); await Task.Delay(50))
            Assert.True(!_process.HasExited && since.Elapsed < Patience, "exim4 does not answer");
    }

    /// <summary>Headers and bodies of all that it took.</summary>
    public string Queue() => string.Concat(Spool.CreateSubdirectory("input").EnumerateFiles().Where(f => f.Name[^2..] is "-H" or "-D").Select(f => File.ReadAllText(f.FullName)));

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
            Tool.Signal(_process, "TERM"); // timeout hands it on
        await _process.WaitForExitAsync().WaitAsync(Patience);
        _process.Dispose();
        _folder.Delete(recursive: true);
    }
}
