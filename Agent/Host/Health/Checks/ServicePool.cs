using System.Globalization;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Checks;

/// <summary>Tells when fewer real servers of a service answer than it should have, and runs its fallback command when none does.</summary>
/// <remarks>A service keeps its pool through all revisions, because a check's thread may be counting when one arrives.</remarks>
internal sealed class ServicePool(VirtualService first)
{
    private static readonly TimeSpan LongestCommand = TimeSpan.FromSeconds(60);

    private readonly Lock _lock = new();
    private volatile VirtualService _service = first;
    private bool _low;
    private volatile bool _empty;
    private bool _isClosed;
    private Task _commands = Task.CompletedTask;

    public VirtualService Service => _service;

    /// <value>At the last count, no server was up.</value>
    public bool IsEmpty => _empty;

    public void Follow(VirtualService service)
    {
        lock (_lock)
            _service = service;
    }

    /// <summary>The service is removed. A late count would take its servers, which are unknown now, for recovered.</summary>
    public void Close()
    {
        lock (_lock)
            _isClosed = true;
    }

    /// <summary>Counts again. A server that is not known yet is no reason for an alarm.</summary>
    public void Count(EventLog events, Func<VirtualService, RealServer, bool?> isUp)
    {
        lock (_lock)
        {
            if (_isClosed)
                return;
            var service = _service;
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
                Run(command, _empty ? "start" : "stop", service, events);
        }
    }

    // One after the other, on threads that may wait.
    private void Run(IReadOnlyList<string> command, string verb, VirtualService service, EventLog events) =>
        _commands = _commands.ContinueWith(
            _ => Threads.Call("fallback", () => RunNow(command, verb, service, events)), TaskScheduler.Default).Unwrap();

    private static void RunNow(IReadOnlyList<string> command, string verb, VirtualService service, EventLog events)
    {
        var protocol = service.Fwmark is null ? service.Protocol.ToString().ToLowerInvariant() : "fwm";
        var call = new ProgramCall([.. command, verb, IpvsadmText.Local(IpvsCompiler.Key(service)), protocol]);
        var end = ProgramRun.Run(call, LongestCommand);
        events.Emit(EventKind.FallbackCommand, end.Ok ? EventSeverity.Info : EventSeverity.Error,
            ("service", service.Name), ("verb", verb),
            ("result", Sentence.TextOrNull(end.Trouble) ?? $"{end.ExitCode} {end.Said}".Trim()));
    }
}
