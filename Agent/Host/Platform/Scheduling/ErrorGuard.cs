using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Platform.Scheduling;

/// <summary>Keeps an unforeseen error in a call from ending the agent, and with it the service. A repeated error is logged once.</summary>
/// <param name="task">Completes "cannot …" in the log.</param>
internal sealed partial class ErrorGuard(string task, ILogger log)
{
    private string? _lastError;

    /// <param name="failed">Makes a result of the error's message.</param>
    public T Run<T>(Func<T> call, Func<string, T> failed)
    {
        try
        {
            return call();
        }
#pragma warning disable CA1031 // the purpose of this class
        catch (Exception e)
#pragma warning restore CA1031
        {
            var agentEnds = e is ObjectDisposedException or OperationCanceledException;
            if (!agentEnds && Interlocked.Exchange(ref _lastError, e.Message) != e.Message)
                LogFailure(task, e.Message);
            return failed(e.Message);
        }
    }

    [LoggerMessage(LogLevel.Warning, "cannot {Task}: {Reason}")]
    private partial void LogFailure(string task, string reason);
}
