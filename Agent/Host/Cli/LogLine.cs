using System.Globalization;
using ClusterPortal.Agent.Host.State;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>One line for each entry, without category and event id. The journal adds the time itself, and reads the priority.</summary>
/// <param name="secrets">Null: the program has no topology.</param>
internal sealed class LogLine(bool journal, TimeProvider time, KnownSecrets? secrets) : ConsoleFormatter(nameof(LogLine))
{
    public override void Write<TState>(in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
    {
        if (IsBrokenConnection(logEntry.Category, logEntry.Exception))
            return;
        var (priority, level) = logEntry.LogLevel switch
        {
            LogLevel.Critical => ("<2>", "crit"),
            LogLevel.Error => ("<3>", "fail"),
            LogLevel.Warning => ("<4>", "warn"),
            LogLevel.Information => ("<6>", "info"),
            _ => ("<7>", "dbug"),
        };
        var start = journal ? priority : $"{time.GetLocalNow().ToString("HH:mm:ss.fff", CultureInfo.InvariantCulture)} {level}: ";
        var text = logEntry.Formatter(logEntry.State, logEntry.Exception) + (logEntry.Exception is { } e ? $" {e}" : "");
        textWriter.WriteLine(start + (secrets?.Redactor.Clean(text) ?? text).ReplaceLineEndings(" "));
    }

    /// <summary>SignalR logs it with several stack traces. The link to the portal logs its reason in one line.</summary>
    private static bool IsBrokenConnection(string category, Exception? failure) =>
        category.StartsWith("Microsoft.AspNetCore.SignalR.Client", StringComparison.Ordinal)
        && failure is System.Net.WebSockets.WebSocketException or IOException or HttpRequestException or TimeoutException
            or OperationCanceledException;
}
