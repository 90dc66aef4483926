using System.Text.Json;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Daemon.Changes;

/// <summary>
/// Follows each standby and move of this node's commands on a thread of its own, so that a harmful standby is undone, and a failed move
/// loses its pin, whatever becomes of the command. The <see cref="RolloutDriver"/> watches the actions that make revisions.
/// </summary>
internal sealed partial class ActionDriver(string state, string node, TimeProvider time, ILogger log) : IDisposable
{
    public const string Verb = "action";

    /// <summary>Finished actions stay until then, so that their commands can read the result.</summary>
    private const int MostActions = 16;

    private const int MostNotes = 500;

    private readonly Dictionary<string, ActionProgress> _actions = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _ending = new();
    private readonly Lock _lock = new();

    public static bool Hosts(OperationRequest request) =>
        request is { Kind: OperationKind.Standby } or { Kind: OperationKind.Move, Target: not null };

    /// <summary>Answers with the progress of the action whose id is the request's target. One with a command starts it.</summary>
    public ControlResponse Answer(ControlRequest request)
    {
        var id = request.Target ?? "";
        lock (_lock)
        {
            if (request.Command is { } json)
                Begin(id, JsonSerializer.Deserialize(json, ActionJson.Default.HostedAction)!);
            return _actions.TryGetValue(id, out var progress)
                ? new ControlResponse(Ok: true, JsonSerializer.Serialize(progress, ActionJson.Default.ActionProgress))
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

    [LoggerMessage(LogLevel.Warning, "{Kind} has failed: {Reason}")]
    private static partial void LogFailure(ILogger log, string kind, string reason);

    [LoggerMessage(LogLevel.Error, "{Kind} is no longer followed")]
    private static partial void LogAbandoned(ILogger log, string kind, Exception error);

    private void Begin(string id, HostedAction action)
    {
        if (_actions.Count >= MostActions)
            _actions.Where(one => one.Value.IsOver).ToList().ForEach(finished => _actions.Remove(finished.Key));
        if (_actions.Count < MostActions && _actions.TryAdd(id, new([], IsOver: false, Error: null)))
            new Thread(() => FollowSafely(id, action)) { Name = "action", IsBackground = true }.Start();
    }

    /// <summary>An error in the diagnosis must not end the agent, which holds the VIPs.</summary>
    private void FollowSafely(string id, HostedAction action)
    {
        try
        {
            Follow(id, action);
            Update(id, progress => progress with { IsOver = true });
        }
        catch (AgentException e)
        {
            LogFailure(log, action.Kind, e.Message);
            Update(id, progress => progress with { IsOver = true, Error = e.Message });
        }
        catch (Exception e)
        {
            if (!_ending.IsCancellationRequested)
                LogAbandoned(log, action.Kind, e);
            lock (_lock)
                _actions.Remove(id);
        }
    }

    private void Follow(string id, HostedAction action)
    {
        var before = JsonSerializer.Deserialize(action.Status, ContractJson.Default.ClusterStatus)!;
        var request = new OperationRequest(action.Kind, action.Node, action.Group, action.Target);
        var planned = new ActionPlanner(request, before) { LocalNode = node, HasBegun = true }.Plan();
        var plan = planned.Value ?? throw new AgentException(planned.Error!.Message);
        var watch = new ActionWatch(state, node, ClusterView.Of(before), time, _ending.Token)
        {
            Note = line => Update(id, progress => progress with { Notes = [.. progress.Notes.Append(line).Take(MostNotes)] }),
        };
        watch.FollowAsync(StopGuard.Around(plan, action.Guarded), revision: 0).GetAwaiter().GetResult();
    }

    private void Update(string id, Func<ActionProgress, ActionProgress> change)
    {
        lock (_lock)
            _actions[id] = change(_actions[id]);
    }
}
