using System.Diagnostics;
using System.Text.Json;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Daemon.Succession;

/// <summary>
/// Restarts and upgrades without a stop. The running agent starts a second process, the stand-in, from the program that now lies at its path; once that one is
/// up it asks for the place and gets it within milliseconds. The first process then becomes the new program itself, and takes the place back in the same
/// way. A new program that does not start never gets the place.
/// </summary>
public static class StandIn
{
    /// <summary>The refusal after which the next process asks again.</summary>
    internal const string DiskIsBusy = "The disk of the state directory does not answer.";

    /// <summary>The main process asks again after this one: if it exited, systemd would kill the temporary process too.</summary>
    internal const string GroupIsBusy = "A group is being started or stopped here. Try again when that is done.";

    private const string Mark = "CLUSTERPORTAL_STAND_IN";

    private static readonly TimeSpan LongestSilence = TimeSpan.FromMinutes(5);

    private static volatile Process? _started;

    /// <value>This process is one: it gives the place to whoever asks.</value>
    public static bool Here { get; } = Environment.GetEnvironmentVariable(Mark) is { Length: > 0 };

    public static void Start()
    {
        var line = ProcessImage.CommandLine;
        var start = new ProcessStartInfo(Environment.ProcessPath ?? line[0], line.Skip(1)) { UseShellExecute = false };
        start.Environment[Mark] = "1";
        _started = AgentLimits.Start(start);
    }

    /// <summary>
    /// A slow disk may delay the control socket of a stand-in that has the place. A process that started meanwhile would find no agent.
    /// </summary>
    public static void WaitUntilItAnswers(string stateDirectory, Action waiting)
    {
        if (_started is { } standIn && !AnswersOrEnds(standIn, stateDirectory, LongestSilence, waiting))
            Console.Error.WriteLine($"The stand-in did not answer within {LongestSilence.TotalMinutes:0} minutes and was killed.");
    }

    /// <summary>False: it did neither within the limit and was killed, so that two agents never act for one node.</summary>
    internal static bool AnswersOrEnds(Process standIn, string stateDirectory, TimeSpan limit, Action waiting)
    {
        if (Polling.Until(IsSettled, limit, TimeSpan.FromMilliseconds(20)))
            return true;
        standIn.Kill();
        standIn.WaitForExit(TimeSpan.FromSeconds(2)); // a thread that hangs on the disk may outlast this, but runs no code again
        return false;

        bool IsSettled()
        {
            if (standIn.HasExited || Answers(stateDirectory))
                return true;
            waiting();
            return false;
        }
    }

    /// <summary>The first use of a serializer is slow, so it must not be the one during which nobody renews the lease.</summary>
    public static void Rehearse()
    {
        var data = new Dictionary<string, string>(StringComparer.Ordinal) { ["reason"] = "replaced" };
        var sample = new AgentHandover(0, 0, null)
        {
            Stored = new StoredState("", new CoreState(0, 0, [])),
            Events = [new NodeEvent { Sequence = 0, Order = 0, At = default, Kind = "", Severity = EventSeverity.Info, Data = data }],
        };
        var type = HandoverJson.Default.AgentHandover;
        JsonSerializer.Deserialize(JsonSerializer.Serialize(sample, type), type);
    }

    /// <summary>Asks the agent that runs on this state directory for its place; null: there is none.</summary>
    /// <exception cref="AgentException">There is one, and it stays.</exception>
    public static AgentHandover? TakePlace(StateDirectory state, Action? waiting = null)
    {
        // The first question is slow, and during the next nobody renews the lease.
        while (Answers(state.Path))
        {
            Rehearse();
            RealTime.TryRaise(RealTime.BelowTheLoop);
            try
            {
                var request = new ControlRequest("take-over") { ReplacesFilter = true, ReplacesTcx = true, ResumesUnedited = true };
                var answer = ControlClient.Ask(state.Path, request);
                return JsonSerializer.Deserialize(answer.Text ?? "null", HandoverJson.Default.AgentHandover);
            }
            catch (AgentException e) when (e.Message == DiskIsBusy || (e.Message == GroupIsBusy && !Here))
            {
                waiting?.Invoke();
            }
            catch (AgentException e) when (e.ExitCode == ExitCodes.NotRunning)
            {
                break;
            }
        }

        return null;
    }

    /// <summary>Waits for the end of the process that gave its place, where that is a child of this one.</summary>
    public static void Reap(int process) => _ = Threads.Start("reaper", () => ProcessImage.Reap(process));

    internal static string GroupIsBlocked(GroupReport group) =>
        $"The group {group.Group} is blocked here: {group.Error}. Fix the cause first, then run cleanup.";

    private static bool Answers(string stateDirectory)
    {
        try
        {
            return ControlClient.Ask(stateDirectory, new ControlRequest("incarnation")).Ok;
        }
        catch (AgentException e) when (e.ExitCode == ExitCodes.NotRunning)
        {
            return false;
        }
    }
}
