using System.ComponentModel;
using System.Diagnostics;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Platform.Programs;

/// <summary>Runs external programs, each within its time. A program that is late is ended with all that it started, whatever it ignores.</summary>
public static class ProgramRun
{
    /// <summary>The exit code of setsid(1) and env(1) if a script's interpreter does not exist.</summary>
    private const int NotFound = 127;

    /// <summary>Between SIGTERM and SIGKILL.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    /// <summary>For the last words of a program that has ended: they are in the pipe already, and a busy machine may take its time to read them.</summary>
    private static readonly TimeSpan LastWords = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LastWordsOfDaemons = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan LongestTrivial = TimeSpan.FromSeconds(1);

    /// <summary>Where programs are looked for beside PATH: a service's own PATH may lack the sbin folders.</summary>
    private static readonly string[] Folders = ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];

    /// <summary>systemd's own words to the agent (sd_notify(3)): a program must not answer in its place.</summary>
    private static readonly string[] NotInherited = ["NOTIFY_SOCKET", "WATCHDOG_PID", "WATCHDOG_USEC"];

    /// <summary>Waits on the calling thread.</summary>
    /// <param name="cancellation">Ends the program like a timeout does.</param>
    public static ProgramEnd Run(ProgramCall call, TimeSpan longest, CancellationToken cancellation = default)
    {
        if (Find(call.Arguments[0]) is not { } program)
            return new ProgramEnd(null, "", "", $"there is no program {call.Arguments[0]} on this node") { Missing = true };
        var began = Stopwatch.GetTimestamp();
        try
        {
            ProcessSignal.KeepBrokenPipeFromChildren();
            using var process = AgentLimits.Start(Describe(program, call), call.Environment.Keys);
            var output = new ProgramOutput(process.StandardOutput, call.EachLine);
            var errors = new ProgramOutput(process.StandardError);
            call.Started?.Invoke(process.Id);
            Feed(process, call.Input);
            using var cancelled = cancellation.Register(() => ProcessSignal.SendToGroup(process.Id, Signal.Terminate));
            var hasExited = call.Overrun?.Await(process.WaitForExit, longest, cancellation) ?? process.WaitForExit(longest);
            var ended = hasExited && !cancellation.IsCancellationRequested;
            if (!ended)
                End(process);
            var trouble = ended ? null
                : cancellation.IsCancellationRequested ? (Sentence)$"was killed before it finished"
                : $"took longer than {longest.TotalMilliseconds:0} ms and was killed";
            if (ended && process.ExitCode == NotFound)
                trouble = ScriptHeader.Trouble(program);
            var lastWords = call.LeavesDaemon || !ended ? LastWordsOfDaemons : LastWords;
            var end = new ProgramEnd(ended ? process.ExitCode : null, output.Take(lastWords), errors.Take(lastWords), trouble)
            {
                Survivor = process.HasExited ? null : process.Id,
                Survivors = ended ? [] : ProcessGroup.Members(process.Id),
            };
            if (ended)
            {
                output.LeaveTo(Path.GetFileName(program));
                errors.LeaveTo(Path.GetFileName(program));
            }

            return !end.Ok && ForkFailure.MayExplain(end.Errors, began) ? Prevented(end) : end;
        }
        catch (Win32Exception e) when (ForkFailure.IsCauseOf(e))
        {
            return Prevented(new ProgramEnd(null, "", ""));
        }
        catch (Win32Exception e)
        {
            return new ProgramEnd(null, "", "", $"cannot be run: {e.Message}");
        }
    }

    /// <summary>Whether a call that has nothing to wait for ends soon. If not, the machine is to blame for a late program.</summary>
    public static bool IsPrompt(ProgramCall trivial) => Run(trivial, LongestTrivial) is { ExitCode: not null } or { Missing: true };

    /// <summary>The program's path; null when this node has none of that name.</summary>
    public static string? Find(string program)
    {
        if (program.Contains('/', StringComparison.Ordinal))
            return File.Exists(program) ? program : null;
        var path = Environment.GetEnvironmentVariable("PATH")?.Split(':', StringSplitOptions.RemoveEmptyEntries) ?? [];
        return path.Concat(Folders).Select(f => Path.Combine(f, program)).FirstOrDefault(File.Exists);
    }

    /// <summary>Whether the program is there, and may be executed.</summary>
    public static bool CanStart(string program)
    {
        const UnixFileMode executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
        try
        {
            return Find(program) is { } path && (File.GetUnixFileMode(path) & executable) != UnixFileMode.None;
        }
        catch (IOException)
        {
            return false; // it is being replaced
        }
    }

    private static ProgramEnd Prevented(ProgramEnd end) =>
        end with { ExitCode = null, Trouble = $"this machine can start no process", WasPrevented = true };

    // setsid(1) makes it the leader of a process group: the one handle on all that it starts.
    private static ProcessStartInfo Describe(string program, ProgramCall call)
    {
        var start = new ProcessStartInfo("setsid", [program, .. call.Arguments.Skip(1)])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = "/",
        };
        foreach (var name in NotInherited)
            start.Environment.Remove(name);
        foreach (var (name, value) in call.Environment)
            start.Environment[name] = value;
        return start;
    }

    private static void Feed(Process process, string input)
    {
        try
        {
            process.StandardInput.Write(input);
            process.StandardInput.Close();
        }
        catch (IOException)
        {
            // It ended without reading: its exit code says what it thinks.
        }
    }

    private static void End(Process process)
    {
        ProcessSignal.SendToGroup(process.Id, Signal.Terminate);
        process.WaitForExit(Grace);
        try
        {
            process.Kill(entireProcessTree: true); // also what left the group
        }
        catch (AggregateException)
        {
            // Some of them ended by themselves meanwhile.
        }

        ProcessSignal.SendToGroup(process.Id, Signal.Kill);
        process.WaitForExit(Grace);
    }
}
