using System.Globalization;

namespace ClusterPortal.Tests.Support;

/// <summary>A range of a process's memory, from proc_pid_smaps(5). Sizes are in bytes.</summary>
/// <param name="Path">Of the mapped file; for other memory, a name in brackets or nothing.</param>
public sealed record Mapping(long Start, long Size, string Access, string Path)
{
    public long Resident { get; init; }

    public bool IsLocked { get; init; }

    public static List<Mapping> Of(int process)
    {
        var all = new List<Mapping>();
        foreach (var line in File.ReadLines($"/proc/{process}/smaps"))
        {
            switch (line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            {
                case ["Rss:", var kilobytes, _]:
                    all[^1] = all[^1] with { Resident = 1024 * long.Parse(kilobytes, CultureInfo.InvariantCulture) };
                    break;
                case ["VmFlags:", .. var flags]:
                    all[^1] = all[^1] with { IsLocked = flags.Contains("lo", StringComparer.Ordinal) };
                    break;
                case [var addresses, var access, _, _, _, .. var path]:
                    var bounds = Array.ConvertAll(addresses.Split('-'), hex => Convert.ToInt64(hex, 16));
                    all.Add(new Mapping(bounds[0], bounds[1] - bounds[0], access, string.Join(' ', path)));
                    break;
            }
        }

        return all;
    }
}
