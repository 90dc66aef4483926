using System.CommandLine;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Inspection.CutOver;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Resources.Replication;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The fence-peer handler of DRBD 8.4 and 9, and the operator's way past the replica record.</summary>
internal static class DrbdCommand
{
    private const int PeerIsOutdated = 4;

    /// <summary>A primary stays frozen if its handler gives up.</summary>
    private static readonly TimeSpan LongestForPrimary = TimeSpan.FromDays(1);

    /// <summary>DRBD 8.4 cannot reconnect while a promotion waits. The OCF agent repeats a refused one.</summary>
    private static readonly TimeSpan LongestForPromotion = TimeSpan.FromSeconds(15);

    public static Command FencePeer(TimeProvider time)
    {
        var (group, directory) = (GroupArgument(), AgentCommandLine.StateDirOption());
        const string description = "DRBD's fence-peer handler: wait until a majority has recorded that the lost peer is stale.";
        var command = new Command("drbd-fence-peer", description) { group, directory };
        command.SetAction((parsed, cancellation) =>
            WaitAsync(parsed.GetRequiredValue(directory), parsed.GetRequiredValue(group), time, cancellation));
        return command;
    }

    public static Command AcceptCopy()
    {
        var (group, directory) = (GroupArgument(), AgentCommandLine.StateDirOption());
        const string description = "Make this node's DRBD copy the current one. Writes that only other copies have are lost.";
        var command = new Command("drbd-accept-copy", description) { group, directory };
        command.SetAction(parsed => Console.Out.Write(
            ControlClient.Ask(parsed.GetRequiredValue(directory), new ControlRequest(SoleCopy.AcceptVerb, parsed.GetValue(group))).Text));
        return command;
    }

    /// <returns>Why waiting is of no use; null while the disk is usable and a peer is missing.</returns>
    internal static string? Refusal(DrbdStatus drbd) =>
        drbd.Connected ? "The peer is connected again."
        : drbd.State.Local == DiskState.Unusable && drbd.State.UpToDatePeers.Count == 0 ? "The local disk is not up to date."
        : null;

    private static Argument<string> GroupArgument() => new("group") { Description = "The group of the DRBD clone." };

    private static async Task<int> WaitAsync(string state, string group, TimeProvider time, CancellationToken cancellation)
    {
        if (Environment.GetEnvironmentVariable("DRBD_RESOURCE") is not { } resource || DrbdReader.Version is null)
            throw new AgentException("DRBD calls this command. Name it as the fence-peer handler of the DRBD resource.");
        var reader = new DrbdReader(resource, Environment.GetEnvironmentVariable("DRBD_CONF"));
        var minors = Environment.GetEnvironmentVariable("DRBD_MINOR");
        var (began, request) = (time.GetTimestamp(), new ControlRequest(SoleCopy.Verb, group, resource) { Since = LeaseClock.Now.Ticks });
        for (var pause = 50; ; pause = Math.Min(500, 2 * pause))
        {
            var drbd = reader.Read(minors);
            if (drbd is not null && Refusal(drbd) is { } refusal)
                throw new AgentException(refusal);
            var doubt = drbd is null ? $"DRBD does not list the resource {resource}."
                : Doubt(state, drbd.State.Local == DiskState.UpToDate ? request : request with { Verb = SoleCopy.UnverifiedVerb });
            if (doubt is null)
                return PeerIsOutdated;
            if (AskPacemaker(state, cancellation) is { } answer)
                return answer;
            if (time.GetElapsedTime(began) > (drbd is { State.Primary: true } ? LongestForPrimary : LongestForPromotion))
                throw new AgentException(doubt);
            await Task.Delay(TimeSpan.FromMilliseconds(pause), time, cancellation);
        }
    }

    /// <summary>
    /// Before a take-over and after a hand-back, DRBD's own script records the stale copy, so one handler works throughout.
    /// </summary>
    /// <returns>Its exit code. Null: Pacemaker is not in charge, or a take-over began meanwhile and would not see that record.</returns>
    private static int? AskPacemaker(string state, CancellationToken cancellation)
    {
        if (!IsInCharge())
            return null;
        var script = DrbdReader.IsVersion8(DrbdReader.Version ?? "") ? "crm-fence-peer.sh" : "crm-fence-peer.9.sh";
        var end = ProgramRun.Run(new ProgramCall("/usr/lib/drbd/" + script), LongestForPrimary, cancellation);
        return IsInCharge() ? end.ExitCode ?? throw new AgentException($"{script}: {end.Reason}") : null;

        bool IsInCharge() => PredecessorProcess.All().Exists(process => process.Program == PredecessorProcess.Pacemaker)
            && new CutOverFile(StateDirectory.Open(state)).Load().Record is { Observing: true, Retired: [] };
    }

    private static string? Doubt(string state, ControlRequest request)
    {
        try
        {
            ControlClient.Ask(state, request);
            return null;
        }
        catch (AgentException e)
        {
            return e.Message;
        }
    }
}
