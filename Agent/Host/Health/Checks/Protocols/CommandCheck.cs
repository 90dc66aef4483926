using System.Globalization;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>
/// command: a program's exit code 0 means up. In its arguments <c>{vip}</c>, <c>{vport}</c>, <c>{rip}</c> and <c>{rport}</c> stand for the addresses and ports of the
/// virtual service (for a firewall mark: the mark and 0) and of the real server: what ldirectord hands to a checkcommand.
/// </summary>
internal static class CommandCheck
{
    public static async Task<Sentence> RunAsync(Attempt attempt)
    {
        var call = new ProgramCall([.. attempt.Check.Command.Select(a => Fill(a, attempt.Target))]);
        // It waits on its thread, which is therefore none of the pool's.
        var end = await Threads.Call("command check", () => ProgramRun.Run(call, Timeout.InfiniteTimeSpan, attempt.Deadline));
        attempt.Heard = CheckOutcome.Readable(end.Said);
        if (end.WasPrevented)
            throw new UnaskedException(end.Reason);
        if (!end.Ok && !ProgramRun.CanStart(call.Arguments[0]))
            throw new UnaskedException(end.Reason) { LacksProgram = true };
        attempt.Deadline.ThrowIfCancellationRequested();
        if (attempt.Check.DynamicWeight is true && end.ExitCode is >= 2 and <= 255 and var code)
        {
            attempt.Weight = code - 2;
            return $"exit code {code}: weight {attempt.Weight}";
        }

        return end.Ok ? (Sentence)$"exit code 0"
            : throw new CheckFailedException(end.Trouble is { } trouble ? trouble
                : attempt.Heard.Length > 0 ? (Sentence)$"exit code {end.ExitCode}: {attempt.Heard}"
                : $"exit code {end.ExitCode}");
    }

    private static string Fill(string argument, CheckTarget target) => argument
        .Replace("{vip}", target.VirtualAddress, StringComparison.Ordinal)
        .Replace("{vport}", target.VirtualPort.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal)
        .Replace("{rip}", target.Server.Address.ToString(), StringComparison.Ordinal)
        .Replace("{rport}", target.Server.Port.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal);
}
