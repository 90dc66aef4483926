using System.Globalization;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>A child of keepalived at one moment (proc(5)).</summary>
/// <param name="Key">Tells it from all other processes, also those of other boots.</param>
/// <param name="IsStopped">By a signal or a debugger.</param>
/// <param name="Sleeps">How often it has begun to wait. A working VRRP process does so after each advert.</param>
/// <param name="HasVrrpSocket">It is the VRRP process. That one lacks its sockets only for a moment of a reload.</param>
internal sealed record VrrpProcess(int Id, int Parent, string Key, bool IsStopped, long Sleeps, bool HasVrrpSocket)
{
    /// <summary>Among the fields of /proc/PID/stat that follow the name.</summary>
    private const int StartTimeField = 19;
    private const int InodeColumn = 9;
    private const string SleepsLabel = "voluntary_ctxt_switches:";

    /// <summary>Null: it has ended.</summary>
    public static VrrpProcess? Read(PredecessorProcess child)
    {
        try
        {
            var folder = $"/proc/{child.Id}";
            var stat = File.ReadAllText($"{folder}/stat");
            var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
            var boot = File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();
            var sleeps = File.ReadLines($"{folder}/status").First(line => line.StartsWith(SleepsLabel, StringComparison.Ordinal));
            var sockets = VrrpSockets($"{folder}/net/raw").Concat(VrrpSockets($"{folder}/net/raw6"));
            var open = Directory.EnumerateFileSystemEntries($"{folder}/fd").Select(descriptor => new FileInfo(descriptor).LinkTarget);
            var hasSocket = open.Intersect(sockets, StringComparer.Ordinal).Any();
            return new(child.Id, child.Parent, Key: $"{boot} {child.Id} {fields[StartTimeField]}", IsStopped: fields[0] is "T" or "t",
                long.Parse(sleeps[SleepsLabel.Length..], CultureInfo.InvariantCulture), hasSocket);
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>The table has a raw socket's protocol in the place of a port: 112 is VRRP, and 51 its authentication header.</summary>
    private static IEnumerable<string> VrrpSockets(string table) =>
        from line in File.Exists(table) ? File.ReadLines(table).Skip(1) : []
        let columns = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        where columns[1].Split(':')[1] is "0070" or "0033"
        select $"socket:[{columns[InodeColumn]}]";
}
