using System.Runtime.InteropServices;
using ClusterPortal.Client.Shell.Errors;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>
/// Turns SIGINT and SIGTERM into a cancellation, so that a command can say what continues. With the parser's own handling, the natively
/// compiled program dies of the signal. A registration ends when it is collected, so these are held until the command has returned.
/// </summary>
internal sealed class Interruption : IDisposable
{
    private const int Terminated = 143;

    /// <summary>For a command that is blocked, such as on its standard input.</summary>
    private static readonly TimeSpan LongestEnd = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _cancel = new();
    private readonly TaskCompletionSource<int> _signalled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly PosixSignalRegistration[] _signals;

    public Interruption() => _signals = [On(PosixSignal.SIGINT, (int)ExitCode.Interrupted), On(PosixSignal.SIGTERM, Terminated)];

    /// <summary>Returns the exit code. A second signal ends the process at once.</summary>
    public async Task<int> RunAsync(Func<CancellationToken, Task<int>> command)
    {
        var running = Task.Run(() => command(_cancel.Token), CancellationToken.None);
        if (await Task.WhenAny(running, _signalled.Task) == running)
            return await running;
        await Task.WhenAny(Task.WhenAll(_cancel.CancelAsync(), running), Task.Delay(LongestEnd, CancellationToken.None));
        return await _signalled.Task;
    }

    public void Dispose()
    {
        Array.ForEach(_signals, signal => signal.Dispose());
        _cancel.Dispose();
    }

    private PosixSignalRegistration On(PosixSignal signal, int exitCode) =>
        PosixSignalRegistration.Create(signal, context => context.Cancel = _signalled.TrySetResult(exitCode));
}
