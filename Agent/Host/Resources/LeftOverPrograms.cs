using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Startup;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Resources;

/// <summary>Runs <see cref="LeftOverCleanup"/> on this machine's programs. The results are readable from any thread.</summary>
public sealed partial class LeftOverPrograms : ILeftOverHost, IDisposable
{
    private readonly Worker _worker = new("left-overs");
    private readonly Lock _lock = new();
    private readonly ProgramRunner _programs;
    private readonly LeftOverCleanup _cleanup;
    private readonly ILogger _log;
    private Action _again = () => { };

    public LeftOverPrograms(ProgramRunner programs, string node, bool keep, ILogger<LeftOverPrograms> log) =>
        (_programs, _cleanup, _log) = (programs, new LeftOverCleanup(this, node, keep), log);

    public bool Unrecorded { get; init; }

    /// <value>Called once nothing is left that the records do not name.</value>
    public Action? RecordsComplete { get; init; }

    public IReadOnlyDictionary<string, string> Left => _cleanup.Left;

    public IReadOnlyList<string> Running => _cleanup.Running;

    public IReadOnlyList<Group> Unedited => _cleanup.Unedited;

    public IReadOnlyList<UnstoppedGroup> Unstopped => _cleanup.Unstopped;

    public bool Busy => _cleanup.Busy;

    IReadOnlyList<Group>? ILeftOverHost.Started => _programs.Started?.Read();

    IReadOnlyList<Group> ILeftOverHost.Runs => _programs.Started?.ReadRuns() ?? [];

    /// <inheritdoc cref="LeftOverCleanup.Settle"/>
    /// <param name="again">Called on another thread when it is time to ask again.</param>
    public bool Settled(ClusterTopology topology, Action again)
    {
        lock (_lock)
        {
            _again = again;
            return _cleanup.Settle(topology);
        }
    }

    public void StopRetrying()
    {
        lock (_lock)
            _cleanup.StopRetrying();
    }

    public void Dispose() => _worker.Dispose();

    void ILeftOverHost.CompleteRecords() => RecordsComplete?.Invoke();

    void ILeftOverHost.Replace(string group, Resource before, Resource after) => _programs.Started?.Replace(group, before, after);

    void ILeftOverHost.Find(string group, IReadOnlyList<Resource> resources, Action<bool> done) =>
        _programs.Find(group, resources, runs => Step(Instant.Past, () => done(runs)));

    void ILeftOverHost.Clear(string group, Resource resource, Action<string?> done) =>
        _programs.Clear(group, resource, refusal => Step(Instant.Past, () => done(Sentence.TextOrNull(refusal))));

    void ILeftOverHost.After(TimeSpan delay, Action action) => Step(LeaseClock.Now + delay, action);

    // Outside the lock, because the caller of Settled holds one of its own.
    void ILeftOverHost.AskAgain() => _worker.Post(_again);

    private void Step(Instant at, Action action) => _worker.PostAt(at, () =>
    {
        lock (_lock)
        {
            var (running, left) = (Running, Left);
            action();
            foreach (var group in Running.Except(running, StringComparer.Ordinal))
                LogGoesOn(group);
            foreach (var (resource, reason) in Left.Where(now => left.GetValueOrDefault(now.Key) != now.Value))
                LogStays(resource, reason);
        }
    });

    [LoggerMessage(LogLevel.Information, "the services of {Group} were running before this agent restarted, and keep running")]
    private partial void LogGoesOn(string group);

    [LoggerMessage(LogLevel.Error, "{Resource} may be running and could not be stopped: {Reason}")]
    private partial void LogStays(string resource, string reason);
}
