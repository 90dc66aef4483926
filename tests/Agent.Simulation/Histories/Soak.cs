using System.Globalization;

namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>Seed after seed on some cores, until all are done.</summary>
internal sealed class Soak(SoakLedger ledger, string commit, int cores)
{
    private const ulong Batch = 20;
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>False when something was found.</summary>
    public bool Run(ulong seeds)
    {
        using (new Timer(_ => Console.WriteLine(Summary()), null, Interval, Interval))
        {
            var batches = Enumerable.Range(0, (int)((seeds + Batch - 1) / Batch)).Select(i => ((ulong)i * Batch) + 1).Where(first => !ledger.Has(first));
            Parallel.ForEach(batches, new ParallelOptions { MaxDegreeOfParallelism = cores }, first => Run(first, Math.Min(seeds, first + Batch - 1)));
        }

        foreach (var (fault, count) in ledger.Entries().SelectMany(entry => entry.Faults).GroupBy(fault => fault.Key, fault => fault.Value).Select(kind => (kind.Key, kind.Sum())).OrderByDescending(kind => kind.Item2))
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{count,12:N0}  {fault}"));
        Console.WriteLine(Exemptions.Table(ledger.Entries().Select(entry => entry.Exemptions)));
        Console.WriteLine(Summary());
        return ledger.Entries().All(entry => entry.Findings.Count == 0);
    }

    private void Run(ulong first, ulong last)
    {
        var (entry, began) = (new SoakEntry(commit, first, last), Environment.CpuUsage.TotalTime);
        for (var seed = first; seed <= last; seed++)
            entry.Add(SeedRun.Run(new Plan(seed)));
        entry.CoreHours = (Environment.CpuUsage.TotalTime - began).TotalHours / cores; // the others work as hard meanwhile
        ledger.Write(entry);
        foreach (var finding in entry.Findings)
            Console.WriteLine($"{new Plan(finding.Seed).Command}: {finding.Verdict}\n    {finding.Failure.ReplaceLineEndings("\n    ")}");
    }

    private string Summary()
    {
        var entries = ledger.Entries();
        var (hours, coreHours) = (entries.Sum(entry => entry.SimulatedHours), entries.Sum(entry => entry.CoreHours));
        var unsettled = entries.Sum(entry => entry.Findings.Count(finding => finding.Verdict == nameof(Verdict.Unsettled)));
        return string.Create(CultureInfo.InvariantCulture,
            $"{commit}: {entries.Sum(entry => entry.Histories):N0} histories, {hours / 24 / 365.25:0.000} simulated years, {entries.Sum(entry => entry.Faults.Values.Sum()):N0} faults, {entries.Sum(entry => entry.Failovers):N0} failovers; "
            + $"{entries.Sum(entry => entry.Findings.Count) - unsettled} violations, {unsettled} unsettled; {hours / Math.Max(coreHours, 1e-9):N0} simulated hours for each core hour");
    }
}
