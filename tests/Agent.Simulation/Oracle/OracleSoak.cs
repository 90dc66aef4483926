namespace ClusterPortal.Agent.Simulation.Oracle;

/// <summary>Compares many drawn clusters with Pacemaker, and prints the counts.</summary>
public static class OracleSoak
{
    /// <returns>Whether the import report explains every difference.</returns>
    public static bool Run(long first, long last)
    {
        var runs = new List<OracleRun>();
        for (var seed = first; seed <= last; seed++)
        {
            var run = OracleRun.Of((ulong)seed);
            runs.Add(run with { Crm = "" });
            if (run.Unexplained.Count > 0 || first == last)
                Console.WriteLine($"Seed {seed}:\n{run.Crm}{string.Concat(run.Unexplained.Select(d => $"  UNEXPLAINED {d}\n"))}"
                    + string.Concat(run.Explained.Select(d => $"  warned of: {d}\n")));
        }

        var unexplained = runs.Count(r => r.Unexplained.Count > 0);
        var same = runs.FindAll(r => r.Unexplained.Count + r.Explained.Count == 0);
        Console.WriteLine(
            $"{runs.Count} clusters: {same.Count} behave as under Pacemaker ({same.Count(r => !r.Warned)} of them without a warning), "
            + $"{runs.Count - same.Count - unexplained} differ with a warning, {unexplained} differ without one");
        return unexplained == 0;
    }
}
