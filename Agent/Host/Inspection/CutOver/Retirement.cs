using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using static ClusterPortal.Agent.Host.Inspection.CutOver.PredecessorProcess;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>Ends the predecessors of this host so that all they hold stays, and brings them back. See <see cref="CutOverStep"/>.</summary>
internal sealed class Retirement(CutOverFile file)
{
    private IReadOnlyList<Predecessor> Retired => file.Record?.Retired ?? [];

    public static IEnumerable<Sentence> Obstacles(IReadOnlyList<Predecessor> predecessors)
    {
        var programs = Predecessor.Names(predecessors);
        var pacemaker = programs.Contains(Pacemaker, StringComparer.Ordinal);
        foreach (var process in All())
        {
            if (process.Program is Sbd or Dlm && pacemaker)
                yield return $"{process.Program} runs, and would reset or block this node without Pacemaker. Plan a stop of the service.";
            else if (!programs.Contains(process.Program, StringComparer.Ordinal))
                continue;
            else if (process.InContainer)
                yield return $"{process.Program} runs in a container, which the agent cannot stop or restore. Plan a stop of the service.";
            else if (process.Program != Corosync && process.FeedsWatchdog)
                yield return $"{process.Program} feeds a watchdog, so stopping it would reset this node. "
                    + $"Restart it without the watchdog first.";
        }
    }

    public void Prepare()
    {
        var found = Predecessor.Find();
        var running = found.Exists(p => p is { Program: Pacemaker, Command: not null });
        var maintenance = running && !PacemakerMaintenance.IsOn();
        file.Change(record => record with
        {
            Retired = [.. record.Retired, .. found.Where(p => !record.Retired.Any(p.IsSame))],
            Maintenance = record.Maintenance || maintenance,
        });
        if (running)
            PacemakerMaintenance.Begin();
        PredecessorUnit.Block(Retired);
    }

    public void Retire()
    {
        var programs = Predecessor.Names(Retired);
        if (All().Find(p => p.Program is Keepalived or LinuxHa or Ldirectord or Pacemaker
            && !programs.Contains(p.Program, StringComparer.Ordinal)) is { } unprepared)
            throw new CutOverException($"{unprepared.Program} was not running at the step prepare. Run that step again.");
        if (All().Exists(p => p.Program == Pacemaker) && !PacemakerMaintenance.IsOn())
            throw new CutOverException($"Pacemaker has left maintenance mode and would stop its resources. Run the step prepare again.");
        foreach (var predecessor in Retired.Where(p => p.Program is Pacemaker or Corosync).OrderBy(p => p.Program == Corosync))
            Stop(predecessor);
        PredecessorKill.Run();
    }

    /// <summary>After <see cref="Retire"/> has answered, because the other nodes must not wait for it.</summary>
    public void Tidy()
    {
        if (Retired.Select(p => p.Unit).OfType<string>().ToList() is not [_, ..] units)
            return;
        Tool.Try(["systemctl", "stop", "--", .. units]);
        Tool.Try(["systemctl", "reset-failed", "--", .. units]);
    }

    public void Restore()
    {
        PredecessorUnit.Unblock(Retired);
        var running = Predecessor.Find().FindAll(p => p.Command is not null);
        var managed = Retired.Any(p => p.Program is LinuxHa or Pacemaker);
        foreach (var predecessor in Retired.Where(p => p.Command is not null && !running.Exists(p.IsSame))
            .OrderBy(p => p.Program != Corosync))
        {
            if (predecessor is { Program: Ldirectord, Enabled: false } && managed)
                continue; // a resource of the cluster manager, which starts it where it belongs
            if (predecessor.Program == LinuxHa)
                HeartbeatGroups.Align();
            Start(predecessor);
        }
    }

    public void Resume(bool endsHandBack)
    {
        if (file.Record is { Maintenance: true })
            PacemakerMaintenance.End();
        file.Change(record => record with { Retired = [], Maintenance = false, HandedBack = endsHandBack });
    }

    private static void Stop(Predecessor predecessor)
    {
        if (predecessor.Unit is { } unit)
            Tool.Must("systemctl", "stop", "--", unit);
        foreach (var process in All().Where(p => p.Program == predecessor.Program))
            ProcessSignal.Send(process.Id, Signal.Terminate);
        Tool.Wait(() => !All().Exists(p => p.Program == predecessor.Program), TimeSpan.FromMilliseconds(100),
            $"A process of the previous software does not exit. Look for state D in the output of ps.");
    }

    private static void Start(Predecessor predecessor)
    {
        if (predecessor.Unit is { } unit)
        {
            Tool.Must("systemctl", "start", "--", unit);
        }
        else
        {
            Tool.Must(["sh", "-c", "cd \"$0\" && exec setsid --fork \"$@\" </dev/null >/dev/null 2>&1", predecessor.Directory ?? "/",
                .. predecessor.Command!]);
        }

        Tool.Wait(() => All().Exists(p => p.Program == predecessor.Program), TimeSpan.FromMilliseconds(100),
            $"{predecessor.Program} does not start. See its log.");
    }
}
