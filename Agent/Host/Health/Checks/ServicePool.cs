using System.Globalization;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Checks;

/// <summary>Tells when fewer real servers of a service answer than it should have, and runs its fallback command when none does.</summary>
internal sealed class ServicePool(VirtualService service, ServicePool? before)
{
    private static readonly TimeSpan LongestCommand = TimeSpan.FromSeconds(60);

    private readonly Lock _lock = new();
    private bool _low = before?._low ?? false;
    private bool _empty = before?._empty ?? false;
    private Task _commands = before?._commands ?? Task.CompletedTask;

    public VirtualService Service => service;

    /// <summary>Counts again. A server that is not known yet is no reason for an alarm.</summary>
    public void Count(EventLog events, Func<VirtualService, RealServer, bool?> isUp)
    {
        lock (_lock)
        {
            var minimum = service.MinimumServers ?? 1;
            var up = service.RealServers.Count(r => r is { Weight: > 0, Drain: false } && isUp(service, r) != false);
            if (up < minimum != _low)
            {
                _low = !_low;
                events.Emit(_low ? EventKind.PoolLow : EventKind.PoolRestored, _low ? EventSeverity.Error : EventSeverity.Info,
                    ("service", service.Name), ("up", up.ToString(CultureInfo.InvariantCulture)), ("minimum", minimum.ToString(CultureInfo.InvariantCulture)));
            }
            if (up == 0 == _empty)
                return;
            _empty = !_empty;
            if (service.FallbackCommand is { Count: > 0 } command)
                Run(command, _empty ? "start" : "stop", events);
        }
    }

    // One after the other, on threads that may wait.
    private void Run(IReadOnlyList<string> command, string verb, EventLog events) => _commands = _commands.ContinueWith(
        _ =>
        {
            var end = ProgramRun.Run(new ProgramCall([.. command, verb, IpvsadmText.Local(IpvsCompiler.Key(service)), service.Fwmark is null ? service.Protocol.ToString().ToLowerInvariant() : "fwm"]), LongestCommand);
            events.Emit(EventKind.FallbackCommand, end.Ok ? EventSeverity.Info : EventSeverity.Error,
                ("service", service.Name), ("verb", verb),
                ("result", Sentence.TextOrNull(end.Trouble) ?? $"{end.ExitCode} {end.Said}".Trim()));
        },
        CancellationToken.None,
        TaskContinuationOptions.LongRunning,
        TaskScheduler.Default);
}
