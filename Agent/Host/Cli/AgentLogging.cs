using ClusterPortal.Agent.Host.State;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>Where log lines go: stdout, with journald's priorities under systemd, with the time elsewhere.</summary>
internal static class AgentLogging
{
    public static ILoggerFactory Create(TimeProvider time, KnownSecrets? secrets = null) => LoggerFactory.Create(builder =>
    {
        builder.SetMinimumLevel(Enum.TryParse<LogLevel>(Environment.GetEnvironmentVariable("CLUSTERPORTAL_LOG"), ignoreCase: true, out var level) ? level : LogLevel.Information);
        builder.AddFilter("Microsoft", LogLevel.Warning);
        // It logs a stack trace for every attempt while the portal is unreachable. PortalLink logs each reason once.
        builder.AddFilter("Microsoft.AspNetCore.Http.Connections.Client", LogLevel.None);
        // A journal that hangs may cost lines, never time: the loop writes here too.
        builder.Services.Configure<ConsoleLoggerOptions>(o => o.QueueFullMode = ConsoleLoggerQueueFullMode.DropWrite);
        var line = new LogLine(journal: Environment.GetEnvironmentVariable("JOURNAL_STREAM") is { Length: > 0 }, time, secrets);
        builder.Services.AddSingleton<ConsoleFormatter>(line);
        builder.AddConsole(o => o.FormatterName = line.Name);
    });
}
