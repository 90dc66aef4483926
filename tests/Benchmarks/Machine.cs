namespace ClusterPortal.Benchmarks;

/// <summary>What figures were measured on: they say nothing without it.</summary>
internal static class Machine
{
    public static string Describe()
    {
        var model = File.ReadLines("/proc/cpuinfo").FirstOrDefault(l => l.StartsWith("model name", StringComparison.Ordinal))?.Split(':')[1].Trim();
        return $"{Environment.ProcessorCount} processors ({model}), Linux {Environment.OSVersion.Version.ToString(2)}, "
            + $"{DateTimeOffset.UtcNow:yyyy-MM-dd}";
    }
}
