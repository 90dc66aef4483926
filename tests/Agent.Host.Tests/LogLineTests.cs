using System.Net.WebSockets;
using ClusterPortal.Agent.Host.Cli;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests;

public sealed class LogLineTests
{
    [Fact]
    public void A_broken_connection_to_the_portal_logs_no_stack_trace_but_a_bug_does()
    {
        Assert.Empty(Logged(typeof(HubConnection), new WebSocketException()));
        Assert.Contains(nameof(InvalidCastException), Logged(typeof(HubConnection), new InvalidCastException()), StringComparison.Ordinal);
        Assert.Contains(nameof(IOException), Logged(typeof(LogLine), new IOException()), StringComparison.Ordinal);
    }

    private static string Logged(Type source, Exception failure)
    {
        using var output = new StringWriter();
        var entry = new LogEntry<string>(LogLevel.Error, source.FullName!, default, "failed", failure, (text, _) => text);
        new LogLine(journal: true, TimeProvider.System, secrets: null).Write(entry, scopeProvider: null, output);
        return output.ToString();
    }
}
