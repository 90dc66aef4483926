using System.ComponentModel;
using System.Text.RegularExpressions;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux.Processes;

namespace ClusterPortal.Agent.Host.Platform.Programs;

/// <summary>Recognises that this machine has kept a program from running, which says nothing about the program's subject.</summary>
internal static partial class ForkFailure
{
    // asm-generic/errno-base.h
    private const int Again = 11, NoMemory = 12, SystemOutOfFiles = 23, OutOfFiles = 24;

    /// <summary>What a script with a pipeline and a few levels of children needs at once.</summary>
    private const int RoomOfScript = 8;

    /// <summary>Unlike a missing or forbidden file.</summary>
    public static bool IsCauseOf(Win32Exception error)
    {
        if (error.NativeErrorCode == Again)
            Threads.NoteRefusal();
        return error.NativeErrorCode is Again or NoMemory or SystemOutOfFiles or OutOfFiles;
    }

    /// <summary>
    /// For a program that has not succeeded. A shell that cannot fork exits with 2, which would mean "stopped" for an init script, and
    /// "off" for a fence agent. Its words alone do not count, because they may come from another machine.
    /// </summary>
    /// <param name="began">A <see cref="System.Diagnostics.Stopwatch"/>'s timestamp.</param>
    public static bool MayExplain(string errors, long began)
    {
        if (Threads.RefusedAt > began)
            return true;
        if (!Complaint().IsMatch(errors))
            return !Threads.HasRoom(1);

        // The shortage may have ended between the program's fork and its exit.
        return !Threads.HasRoom(RoomOfScript) || ThreadKeeper.IsShort;
    }

    [GeneratedRegex(@"\b[Ff]ork\b|Resource temporarily unavailable", RegexOptions.None, 1_000)]
    private static partial Regex Complaint();
}
