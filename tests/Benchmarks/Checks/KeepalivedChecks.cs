using System.Diagnostics;
using System.Globalization;
using System.Text;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Checks;

/// <summary>keepalived with its checkers alone, asking the same servers the same.</summary>
internal sealed class KeepalivedChecks : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("cpb-").FullName;
    private readonly Process _process;

    public KeepalivedChecks(int count, HealthCheck check)
    {
        var configuration = Path.Combine(_folder, "keepalived.conf");
        File.WriteAllText(configuration, Configuration(count, check));
        _process = Process.Start(new ProcessStartInfo("/usr/sbin/keepalived",
            ["--dont-fork", "--check", "--use-file", configuration, "--pid", Path.Combine(_folder, "pid"), "--checkers_pid", Path.Combine(_folder, "checkers.pid")]))!;
    }

    public Process Checkers =>
        Process.GetProcessById(int.Parse(File.ReadAllText(Path.Combine(_folder, "checkers.pid")), CultureInfo.InvariantCulture));

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static string Configuration(int count, HealthCheck check)
    {
        var text = new StringBuilder("checker_log_all_failures false\n");
        var checker = check.Type == CheckType.Connect
            ? "TCP_CHECK {\nconnect_timeout 5\n}"
            : (check.Service == "https" ? $"SSL_GET {{\nconnect_port {check.Port}" : "HTTP_GET {")
                + "\nurl {\npath /\nstatus_code 200\nregex \"test Page\"\n}\nconnect_timeout 5\n}";
        foreach (var servers in Enumerable.Range(0, count).Chunk(ChecksBenchmark.ServersPerService))
        {
            text.Append(CultureInfo.InvariantCulture, $"virtual_server 10.1.{servers[0] / ChecksBenchmark.ServersPerService >> 8}.{servers[0] / ChecksBenchmark.ServersPerService & 255} {ChecksBenchmark.Port} {{\n delay_loop 2\n lvs_sched rr\n lvs_method NAT\n protocol TCP\n");
            foreach (var server in servers)
                text.Append(CultureInfo.InvariantCulture, $" real_server {ChecksBenchmark.Address(server)} {ChecksBenchmark.PortOf(server)} {{\n {checker}\n }}\n");
            text.Append("}\n");
        }
        return text.ToString();
    }
}
