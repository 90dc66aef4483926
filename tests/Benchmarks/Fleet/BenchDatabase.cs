using System.Diagnostics;
using System.Globalization;

namespace ClusterPortal.Benchmarks.Fleet;

/// <summary>A PostgreSQL with its default settings, on a Unix socket in a folder of its own.</summary>
internal sealed class BenchDatabase : IAsyncDisposable
{
    private const double MsPerTick = 10;

    private static readonly string Bin = Environment.GetEnvironmentVariable("PG_BIN")
        ?? Path.Combine(Directory.EnumerateDirectories("/usr/lib/postgresql").Max(StringComparer.Ordinal)!, "bin");

    private readonly string _folder = Directory.CreateTempSubdirectory("cpb").FullName;

    public string ConnectionString => $"Host={_folder};Username=portal;Database=postgres";

    private string Data => Path.Combine(_folder, "data");

    public async Task StartAsync()
    {
        if (Environment.IsPrivilegedProcess)
            await RunAsync(["chown", "postgres:", _folder]);
        await RunAsync(AsOwner("initdb", "-D", Data, "-U", "portal", "-A", "trust", "-E", "UTF8", "--locale=C.UTF-8", "--no-sync"));
        await RunAsync(AsOwner("pg_ctl", "-D", Data, "-l", Path.Combine(_folder, "log"), "-o", $"-k {_folder} -h ''", "-w", "start"));
    }

    public Task<string> SqlAsync(string text) =>
        RunAsync([Path.Combine(Bin, "psql"), "-h", _folder, "-U", "portal", "-d", "postgres", "-XAtc", text]);

    public async Task<long> NumberAsync(string query) => long.Parse(await SqlAsync(query), CultureInfo.InvariantCulture);

    public Task<long> WalBytesAsync() => NumberAsync("SELECT pg_current_wal_insert_lsn() - '0/0'");

    /// <summary>Of the postmaster and all its children, running or ended.</summary>
    public double CpuMs()
    {
        var postmaster = File.ReadLines(Path.Combine(Data, "postmaster.pid")).First();
        return MsPerTick * Directory.EnumerateDirectories("/proc").Where(d => char.IsAsciiDigit(d[^1])).Sum(Ticks);

        long Ticks(string process)
        {
            try
            {
                // proc(5), counted from the field after the name: ppid is 1, and utime, stime, cutime and cstime are 11 to 14.
                var fields = File.ReadAllText(process + "/stat").Split(") ")[^1].Split(' ');
                return Path.GetFileName(process) == postmaster || fields[1] == postmaster
                    ? fields[11..15].Sum(f => long.Parse(f, CultureInfo.InvariantCulture))
                    : 0;
            }
            catch (IOException)
            {
                return 0; // it has just ended
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (File.Exists(Path.Combine(Data, "postmaster.pid")))
            await RunAsync(AsOwner("pg_ctl", "-D", Data, "-m", "immediate", "-w", "stop"));
        Directory.Delete(_folder, recursive: true);
    }

    private static string[] AsOwner(string program, params string[] arguments) => Environment.IsPrivilegedProcess
        ? ["setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups", "--", Path.Combine(Bin, program), .. arguments]
        : [Path.Combine(Bin, program), .. arguments];

    private static async Task<string> RunAsync(string[] command)
    {
        using var process = Process.Start(new ProcessStartInfo(command[0], command[1..])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            WorkingDirectory = "/",
        })!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? output.Trim() : throw new InvalidOperationException($"{string.Join(' ', command)} failed: {output}");
    }
}
