using System.CommandLine;
using ClusterPortal.Agent.Host.Control;
using ClusterPortal.Agent.Host.Errors;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>
/// The fence-peer handler of DRBD 8.4. With a fencing policy, a copy that has been stopped comes back as Consistent, not UpToDate.
/// So a copy may write alone once the other has stopped, and only if it is UpToDate itself.
/// </summary>
internal static class DrbdCommand
{
    private const int PeerIsOutdated = 4;

    public static Command FencePeer(TimeProvider time)
    {
        var group = new Argument<string>("group") { Description = "The group of the DRBD clone." };
        var directory = AgentCommandLine.StateDirOption();
        const string description = "DRBD's fence-peer handler: wait until no other node runs a copy.";
        var command = new Command("drbd-fence-peer", description) { group, directory };
        command.SetAction((parsed, cancellation) =>
            WaitAsync(parsed.GetRequiredValue(directory), parsed.GetRequiredValue(group), time, cancellation));
        return command;
    }

    /// <summary>The words of the lines of /proc/drbd for these minor numbers. drbdsetup would block during a promotion.</summary>
    internal static List<string[]> Volumes(string status, string minors) =>
    [
        .. status.Split('\n').Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(words => words is [[.., ':'] minor, ..] && minors.Split(' ').Contains(minor[..^1], StringComparer.Ordinal)),
    ];

    /// <returns>Why waiting is of no use; null while the volumes are up to date and without their peer.</returns>
    internal static string? Refusal(List<string[]> volumes) =>
        volumes.Count == 0 ? "/proc/drbd does not list this resource. Only DRBD 8.4 is supported."
        : !volumes.TrueForAll(words => Has(words, "ds:UpToDate/")) ? "The local disk may have missed writes. Start the other copy."
        : !volumes.TrueForAll(words => words.Any(w => w.EndsWith("/Unknown", StringComparison.Ordinal))) ? "The peer is connected again."
        : null;

    private static bool Has(string[] words, string prefix) => words.Any(word => word.StartsWith(prefix, StringComparison.Ordinal));

    private static async Task<int> WaitAsync(string state, string group, TimeProvider time, CancellationToken cancellation)
    {
        var minors = Environment.GetEnvironmentVariable("DRBD_MINOR");
        if (minors is null || !File.Exists("/proc/drbd"))
            throw new AgentException("DRBD calls this command. Name it as the fence-peer handler of the DRBD resource.");
        var began = time.GetTimestamp();
        while (true)
        {
            var volumes = Volumes(await File.ReadAllTextAsync("/proc/drbd", cancellation), minors);
            if (Refusal(volumes) is { } refusal)
                throw new AgentException(refusal);
            if (Doubt(state, group) is not { } doubt)
                return PeerIsOutdated;
            // A primary stays frozen if this gives up; a promotion is simply tried again.
            if (time.GetElapsedTime(began) > (Has(volumes[0], "ro:Primary/") ? TimeSpan.FromDays(1) : TimeSpan.FromSeconds(30)))
                throw new AgentException(doubt);
            await Task.Delay(TimeSpan.FromMilliseconds(500), time, cancellation);
        }
    }

    private static string? Doubt(string state, string group)
    {
        try
        {
            ControlClient.Ask(state, new ControlRequest(SoleCopy.Verb, group));
            return null;
        }
        catch (AgentException e)
        {
            return e.Message;
        }
    }
}
