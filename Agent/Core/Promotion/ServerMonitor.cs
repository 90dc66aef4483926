using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>
/// Runs the OCF agent's monitor, and lets a database server overrule a failure. Those monitors also fail for a mistyped file that no
/// server has loaded, for want of a free connection, or on a machine that is too slow to run them.
/// </summary>
internal sealed class ServerMonitor(ICopyHost host, AgentCalls calls, AttributeSession session)
{
    /// <summary>For the server's answer, after a monitor that has used up its timeout.</summary>
    private static readonly TimeSpan LeastPatience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <param name="known">The copy's state before this monitor.</param>
    public async Routine<AgentResult> Run(AgentCall call, CopyState known, CancellationToken cancellation)
    {
        // After a crash, pgsqlms reports a failed server for ever, although none runs.
        if (host.Database is IDiskDatabase disk && await disk.HasEnded())
            return new(OcfExit.NotRunning, ResourceWord.Stopped($"not running"));

        var deadline = session.Clock.Now + call.Longest;
        var result = await calls.Run(call, cancellation);
        var isClear = result.Word.Condition is ResourceCondition.Running or ResourceCondition.Stopped;
        if (isClear || known.Failed || host.Database is not { } database)
            return result;

        // Only a recurring monitor has time to wait, and a role to fall back on. The others are to prove a role.
        var isRecurring = call.Role is not null;
        var answer = isRecurring ? await AwaitAnswer(database, deadline, cancellation) : await database.Ask(LeastPatience);
        var cause = answer.Complaint is "" ? result.Word.Detail : Sentence.Verbatim(answer.Complaint);
        var warning = ResourceWord.Impaired($"the server answers, but its monitor fails: {cause}");
        return (answer.Condition, call.Role) switch
        {
            (ServerCondition.Primary, _) or (ServerCondition.Refusing, CopyRole.Primary) => new(OcfExit.DegradedPromoted, warning),
            (ServerCondition.Standby, _) or (ServerCondition.Refusing, CopyRole.Secondary) => new(OcfExit.Degraded, warning),
            (ServerCondition.Silent or ServerCondition.Unasked, not null) =>
                await Excuse(answer, result.Word, call.Longest) is { } why ? new(ExitCode: null, ResourceWord.Unasked(why)) : result,
            _ => result,
        };
    }

    /// <summary>Why a server's silence is no failure; null: nothing shows that it works, although it could have answered.</summary>
    private async Routine<Sentence?> Excuse(ServerAnswer answer, ResourceWord monitor, TimeSpan timeout)
    {
        var pulse = host.Database is IDiskDatabase disk ? await disk.TakePulse() : ServerPulse.None;
        if (pulse.IsSuspended)
            return null;
        // A kill could not end it. For a primary, RoleControl decides whether a standby would do better.
        if (pulse.WaitsForDisk && pulse.SinceLogWritten >= timeout / 2)
            return RoleControl.DiskHangs;
        if (monitor.IsUnasked)
            return monitor.Detail;
        if (answer.Condition == ServerCondition.Unasked)
            return $"this machine is too slow to run its programs, or to look up users";
        return pulse.SinceLogWritten < timeout / 2 ? (Sentence)$"the server gives no answer, but still writes its log" : null;
    }

    /// <summary>A slow server gets the monitor's whole timeout, however early the OCF agent gave up. A stop does not wait for it.</summary>
    private async Routine<ServerAnswer> AwaitAnswer(IDatabase database, Instant deadline, CancellationToken cancellation)
    {
        while (session.IsOnline && !cancellation.IsCancellationRequested)
        {
            var left = deadline - session.Clock.Now;
            var question = database.Ask(left > LeastPatience ? left : LeastPatience);
            if (!await session.WaitUntil(() => question.IsCompleted, cancellation))
                break;
            var answer = await question;
            if (answer.Condition != ServerCondition.Silent || session.Clock.Now >= deadline)
                return answer;
            await session.Clock.Delay(Pause);
        }

        return new(ServerCondition.Silent);
    }
}
