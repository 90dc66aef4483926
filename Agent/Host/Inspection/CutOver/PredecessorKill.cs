using System.Globalization;
using ClusterPortal.Agent.Linux.Processes;
using static ClusterPortal.Agent.Host.Inspection.CutOver.PredecessorProcess;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>Ends keepalived, heartbeat and ldirectord. Each of them releases what it holds on SIGTERM, so none may see one.</summary>
internal static class PredecessorKill
{
    private const int MostRounds = 10;

    public static void Run()
    {
        // keepalived's children get SIGTERM when their parent dies, and the parent restarts a child that dies. So all are frozen first.
        List<PredecessorProcess> frozen = [];
        for (var round = 0; round < MostRounds && Living().FindAll(p => !frozen.Exists(f => f.Id == p.Id)) is [_, ..] more; round++)
        {
            more.ForEach(process => ProcessSignal.Send(process.Id, Signal.Stop));
            frozen.AddRange(more);
        }

        // Children go first: the kernel would wake those of an orphaned process group.
        foreach (var process in frozen.OrderByDescending(p => frozen.Exists(parent => parent.Id == p.Parent)))
            ProcessSignal.Send(process.Id, Signal.Kill);
        Tool.Wait(() => !Living().Exists(p => frozen.Exists(f => f.Id == p.Id)), TimeSpan.FromMilliseconds(5),
            $"A process of the previous software does not exit. Look for state D in the output of ps.");
        RemovePidFiles(frozen);
    }

    private static List<PredecessorProcess> Living() => All().FindAll(p => p.Program is Keepalived or LinuxHa or Ldirectord);

    // Pacemaker would count a stale file of ldirectord as a failure, and keepalived may take one for a running instance.
    private static void RemovePidFiles(List<PredecessorProcess> ended)
    {
        var named = ended.SelectMany(p => p.Arguments).Select(word => word.Split('=')[^1])
            .Where(word => word.StartsWith('/') && word.EndsWith(".pid", StringComparison.Ordinal));
        foreach (var file in Directory.EnumerateFiles("/run", "*.pid").Concat(named))
        {
            try
            {
                if (new FileInfo(file).Length is > 0 and < 32
                    && int.TryParse(File.ReadAllText(file), CultureInfo.InvariantCulture, out var id)
                    && ended.Exists(p => p.Id == id))
                    File.Delete(file);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // It is gone, or belongs to another program.
            }
        }
    }
}
