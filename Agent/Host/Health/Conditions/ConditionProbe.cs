using System.Globalization;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Conditions;

/// <summary>Checks one condition once, within its timeout. Used by one thread at a time.</summary>
public sealed class ConditionProbe(NodeCondition condition, IKernel kernel)
{
    private const int LongestNumber = 128;

    /// <summary>The exit code of <c>systemctl is-active</c> when it has no state to print.</summary>
    private const int NoAnswerOfSystemd = 1;

    /// <summary>Null: the condition is no health check.</summary>
    private readonly CheckTarget? _target = ConditionCheck.Of(condition) is { } check ? TargetOf(check) : null;

    private Task<Reading>? _stuck;

    public Reading Read(CancellationToken cancellation) => condition switch
    {
        ScriptCondition script => Script(script, cancellation),
        SystemdCondition unit => Unit(unit.Unit, cancellation),
        InterfaceCondition link => InTime(() => Interface(link.Interface)),
        ProcessCondition process => InTime(() => Processes(process)),
        FileCondition file => InTime(() => Number(file.Path)),
        _ when _target is not null => Ask(_target, cancellation),
        _ => throw new NotSupportedException(condition.GetType().Name),
    };

    private static CheckTarget TargetOf(ConditionCheck asked) => new(
        new VirtualService { Name = asked.Condition.Name, Address = asked.Address, Port = asked.Port, Check = asked.Check },
        new RealServer { Address = asked.Address, Port = asked.Port });

    private static Reading Ask(CheckTarget target, CancellationToken cancellation)
    {
        try
        {
            var outcome = CheckRunner.RunAsync(target, negotiate: true, TimeProvider.System, cancellation).GetAwaiter().GetResult();
            return new Reading(outcome.Ok, outcome.Detail)
            {
                Certificate = outcome.Certificate,
                IsUnasked = !outcome.Counts,
                IsUnanswered = outcome is { Ok: false, Failure: TestFailure.NoAnswer or TestFailure.Unreachable },
            };
        }
        catch (OperationCanceledException)
        {
            return new Reading(Passes: false, CheckOutcome.TooLate(target.Check.TimeoutMs));
        }
    }

    private static Reading Processes(ProcessCondition process)
    {
        var count = ProcessTable.Count(process);
        return new Reading(count >= process.Minimum && !(count > process.Maximum), $"processes named {process.Process}: {count}");
    }

    /// <summary>As keepalived reads it: the number at the start, and 0 for other text or a missing file.</summary>
    private static Reading Number(string path)
    {
        if (!File.Exists(path))
            return new Reading(Passes: true, $"{path} does not exist") with { Value = 0 };
        using var reader = new StreamReader(path, new FileStreamOptions { Share = FileShare.ReadWrite | FileShare.Delete });
        var buffer = new char[LongestNumber];
        var text = buffer.AsSpan(0, reader.ReadBlock(buffer)).TrimStart();
        var sign = text is ['-' or '+', ..] ? 1 : 0;
        var digits = text[sign..].IndexOfAnyExceptInRange('0', '9') is >= 0 and var end ? text[..(sign + end)] : text;
        var value = double.TryParse(digits, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? (long)Math.Clamp(number, int.MinValue, int.MaxValue)
            : 0;
        return new Reading(value == 0, $"{path} holds {value}") with { Value = value };
    }

    private static Reading Script(ScriptCondition script, CancellationToken cancellation)
    {
        var end = UserCommand.Run(new ProgramCall(script.Command) { LeavesDaemon = true }, script.User, script.Timeout, cancellation);
        var isUnasked = end.WasPrevented || (!end.Ok && !ProgramRun.CanStart(script.Command[0]));
        return new Reading(end.Ok, end.Failure ?? $"exit status {0}") { IsUnasked = isUnasked };
    }

    // is-active exits with 0 for active, reloading and refreshing units (systemctl(1)).
    private Reading Unit(string unit, CancellationToken cancellation)
    {
        var end = ProgramRun.Run(new ProgramCall("systemctl", "is-active", "--", unit), condition.Timeout, cancellation);
        var word = SystemdUnit.Review(unit, end switch
        {
            { Ok: true } => ResourceWord.Running(end.Reason),
            { WasPrevented: true } => ResourceWord.Unasked(end.Reason),
            { ExitCode: null } => ResourceWord.Unknown(end.Reason) with { HasTimedOut = !end.Missing },
            { ExitCode: NoAnswerOfSystemd, Output: "" } => ResourceWord.Unasked(end.Reason),
            _ => ResourceWord.Stopped(end.Reason),
        });
        return new Reading(end.Ok, word.Detail) { IsUnasked = word.IsUnasked };
    }

    private Reading Interface(string name) =>
        AddressPlace.TroubleOf(name,
            ServiceAddresses.StateOf(kernel.Links.List().FirstOrDefault(link => link.Name == name))) is { } trouble
        ? new Reading(Passes: false, $"{trouble}")
        : new Reading(Passes: true, $"{name} is up");

    /// <summary>A read may hang in the kernel (NFS, a FIFO) and cannot be cancelled. No second one starts behind it.</summary>
    private Reading InTime(Func<Reading> read)
    {
        var reading = _stuck is { IsCompleted: false } stuck ? stuck : Threads.Call("condition", () => Guarded(read));
        _stuck = reading.Wait(condition.Timeout) ? null : reading;
        if (_stuck is null)
            return reading.Result;
        var late = new Reading(Passes: false, $"no result within {condition.Timeout.TotalMilliseconds:0} ms");
        return late with { IsUnasked = ThreadKeeper.IsShort };
    }

    private static Reading Guarded(Func<Reading> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or KernelException)
        {
            return new Reading(Passes: false, (e as KernelException)?.Said ?? Sentence.Verbatim(e.Message));
        }
    }
}
