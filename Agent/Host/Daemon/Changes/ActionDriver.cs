using System.Text.Json;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Daemon.Changes;

/// <summary>Carries out those actions of this node's commands that may need an undo, whatever becomes of the command.</summary>
internal sealed class ActionDriver(string state, string node, TimeProvider time, ILogger log) : IDisposable
{
    public const string Verb = "action";

    /// <summary>Finished actions stay until then, so that their commands can read the result.</summary>
    private const int MostActions = 16;

    private readonly Dictionary<string, ActionWatch> _actions = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _ending = new();
    private readonly Lock _lock = new();

    /// <summary>
    /// in-service is none of them. While it waits for a machine, it cannot see an out-of-service from another node, and would later
    /// return a machine that is about to be switched off.
    /// </summary>
    public static bool Hosts(OperationRequest request) => request
        is { Kind: OperationKind.Standby or OperationKind.OutOfService or OperationKind.Drain }
        or { Kind: OperationKind.Move, Target: not null };

    /// <summary>Answers with the progress of the action whose id is the request's target. One with a command starts it.</summary>
    public ControlResponse Answer(ControlRequest request)
    {
        var id = request.Target ?? "";
        lock (_lock)
        {
            if (request.Command is { } json)
                Begin(id, JsonSerializer.Deserialize(json, ActionJson.Default.HostedAction)!);
            return _actions.TryGetValue(id, out var watch)
                ? new ControlResponse(Ok: true, JsonSerializer.Serialize(watch.Progress, ActionJson.Default.ActionProgress))
                : new ControlResponse(Ok: false, Error: "The agent does not follow this action.");
        }
    }

    public void Dispose()
    {
        if (_ending.IsCancellationRequested)
            return;
        _ending.Cancel();
        _ending.Dispose();
    }

    private void Begin(string id, HostedAction action)
    {
        if (_actions.Count >= MostActions)
            _actions.Where(one => one.Value.Progress.IsOver).ToList().ForEach(finished => _actions.Remove(finished.Key));
        var watch = new ActionWatch(state, node, action, time, _ending.Token);
        if (_actions.Count < MostActions && _actions.TryAdd(id, watch))
            watch.Start(ActionProgress.Initial, log);
    }
}
