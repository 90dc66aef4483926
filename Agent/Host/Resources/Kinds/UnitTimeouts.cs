using System.Globalization;
using ClusterPortal.Agent.Host.Platform.Programs;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>How long systemd lets a unit start and stop, with a margin. <see cref="TimeSpan.MaxValue"/>: for ever.</summary>
internal sealed record UnitTimeouts(TimeSpan Start, TimeSpan Stop)
{
    private const string Properties = "--property=LoadState,TimeoutStartUSec,TimeoutStopUSec,TimeoutUSec,"
        + "ExecCondition,ExecStartPre,ExecStart,ExecStartPost,ExecStop,ExecStopPost";

    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestQuery = TimeSpan.FromSeconds(5);

    /// <summary>systemd's own default, for a unit without a timeout, such as a target.</summary>
    private static readonly TimeSpan Usual = TimeSpan.FromSeconds(90);

    /// <value>For a unit about which systemd does not answer.</value>
    public static UnitTimeouts Assumed { get; } = new(Usual + Margin, Usual + Margin);

    /// <summary>Null: systemd does not answer, or has no such unit.</summary>
    public static UnitTimeouts? Of(string unit)
    {
        var call = new ProgramCall("systemctl", "show", Properties, unit) { Environment = PlainWords.Environment };
        var end = ProgramRun.Run(call, LongestQuery);
        return end.Ok ? Read(end.Output) : null;
    }

    /// <summary>systemd allows the whole timeout for each command, and once more for the processes to end after SIGTERM.</summary>
    public static UnitTimeouts? Read(string output)
    {
        var properties = output.Split('\n', StringSplitOptions.TrimEntries).Select(line => line.Split('=', 2))
            .Where(pair => pair is [_, not ""]).ToLookup(pair => pair[0], pair => pair[1], StringComparer.Ordinal);
        if (properties["LoadState"].Contains("not-found", StringComparer.Ordinal))
            return null;
        var startSteps = Math.Max(1, Count("ExecCondition", "ExecStartPre", "ExecStart", "ExecStartPost"));
        var stopSteps = Count("ExecStop", "ExecStopPost") + 1;
        return new(Total("TimeoutStartUSec", startSteps), Total("TimeoutStopUSec", stopSteps));

        int Count(params string[] commands) => commands.Sum(command => properties[command].Count());

        TimeSpan Total(string timeout, int steps)
        {
            var text = properties[timeout].Concat(properties["TimeoutUSec"]).FirstOrDefault();
            var seconds = text is null ? Usual.TotalSeconds : Seconds(text);
            return seconds is > 0 and < int.MaxValue ? (TimeSpan.FromSeconds(seconds) * steps) + Margin : TimeSpan.MaxValue;
        }
    }

    /// <summary>A time span of systemd.time(7) as systemctl prints it, such as "1min 30s" or "infinity".</summary>
    private static double Seconds(string span) => span.Split(' ').Sum(part =>
    {
        var number = string.Concat(part.TakeWhile(letter => char.IsAsciiDigit(letter) || letter == '.'));
        if (!double.TryParse(number, CultureInfo.InvariantCulture, out var count))
            return double.PositiveInfinity;
        return part[number.Length..] switch
        {
            "us" => count / 1_000_000,
            "ms" => count / 1_000,
            "s" => count,
            "min" => count * 60,
            "h" => count * 3_600,
            _ => double.PositiveInfinity, // days and more are beyond any cap
        };
    });
}
