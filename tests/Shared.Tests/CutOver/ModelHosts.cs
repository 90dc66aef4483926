using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.CutOver;

/// <summary>The owner a and the standby b with keepalived, and the voter c without, as the steps of a cut-over change them.</summary>
internal sealed class ModelHosts(bool takenOver)
{
    private readonly Dictionary<string, Host> _hosts = new(StringComparer.Ordinal)
    {
        ["a"] = new() { Observing = !takenOver, Runs = !takenOver, Retired = takenOver },
        ["b"] = new() { Observing = !takenOver, Runs = !takenOver, Retired = takenOver },
        ["c"] = new(),
    };

    private bool _restoring;

    /// <summary>keepalived drops its addresses when it starts, and takes them again after an election.</summary>
    private int _election;

    public static ClusterTopology Topology { get; } = new()
    {
        Name = "c",
        Nodes = [new Node { Name = "a" }, new Node { Name = "b" }, new Node { Name = "c" }],
        Groups = [new Group { Name = "web" }],
    };

    /// <value>"heartbeats", or a step and the node on which it fails.</value>
    public string Fault { get; set; } = "";

    /// <value>For how many inspections a restored keepalived has no addresses.</value>
    public int Election { get; init; } = 3;

    public int? StopAfter { get; set; }

    public int Commands { get; private set; }

    public CutOverCheckpoint? Checkpoint { get; private set; }

    public bool IsHandedBack { get; private set; }

    public List<string> Violations { get; } = [];

    public string InCharge => (_hosts["a"], _hosts["b"]) switch
    {
        ({ Observing: false, Runs: false }, { Observing: false, Runs: false }) => "members",
        ({ Observing: true, Runs: true, Retired: false }, { Observing: true, Runs: true, Retired: false }) when _election == 0 =>
            "keepalived",
        _ => "nobody",
    };

    public CutOverNodes Nodes() => new((node, command) => Task.FromResult<CommandResult?>(Answer(node, command)), new HastyTime(), default)
    {
        Save = checkpoint =>
        {
            ThrowIfStopped();
            Checkpoint = checkpoint;
            return Task.CompletedTask;
        },
    };

    public void ThrowIfStopped()
    {
        if (Commands >= StopAfter)
            throw new OperationCanceledException();
    }

    private CommandResult Answer(string node, AgentCommand command)
    {
        IsHandedBack |= command.EndsHandBack;
        ThrowIfStopped();
        Commands++;
        var host = _hosts[node];
        if (Fault == $"{command.Step} {node}")
            return new CommandResult(Ok: false, "The disk is full.");
        if (Violation(node, host, command.Step) is { } violation)
            Violations.Add($"{command.Step} {node}: {violation}");
        Apply(node, host, command.Step);
        var report = new CutOverReport
        {
            Observing = host.Observing,
            Predecessors = host.Runs ? ["keepalived"] : [],
            Retired = host.Retired ? ["keepalived"] : [],
            Groups = node == "a" && _election == 0 ? ["web"] : [],
        };
        var peers = _hosts.Where(h => !h.Value.Observing && !host.Observing && Fault != "heartbeats").Select(h => h.Key);
        return new CommandResult(Ok: true) { CutOver = new CutOverAnswer(report) { Revision = 1, Peers = [.. peers] } };
    }

    private string? Violation(string node, Host host, string? step) => step switch
    {
        CutOverStep.Prepare or CutOverStep.Retire or CutOverStep.Adopt when _restoring => "a second take-over",
        CutOverStep.Retire when node == "a" && _hosts["b"].Runs => "the standby would take the addresses",
        CutOverStep.Adopt when _hosts.Values.Any(h => h.Runs) => "two cluster managers",
        CutOverStep.Adopt when node == "b" && _hosts["a"].Observing => "before the owner",
        CutOverStep.Restore when host.Retired && !(_hosts["a"].Observing && _hosts["b"].Observing) => "two cluster managers",
        CutOverStep.Restore when node == "b" && !_hosts["a"].Runs => "before the owner",
        _ => null,
    };

    private void Apply(string node, Host host, string? step)
    {
        switch (step)
        {
            case CutOverStep.Inspect when node == "a" && _election > 0:
                _election--;
                break;
            case CutOverStep.Prepare:
                host.Retired |= host.Runs;
                break;
            case CutOverStep.Retire:
                host.Runs = false;
                break;
            case CutOverStep.Adopt or CutOverStep.Release:
                host.Observing = step == CutOverStep.Release;
                break;
            case CutOverStep.Restore:
                _election = node == "a" && host is { Runs: false, Retired: true } ? Election : _election;
                (host.Runs, _restoring) = (host.Runs || host.Retired, true);
                break;
            case CutOverStep.Resume:
                host.Retired = false;
                break;
        }
    }

    private sealed class Host
    {
        public bool Observing { get; set; }

        /// <value>keepalived runs.</value>
        public bool Runs { get; set; }

        public bool Retired { get; set; }
    }

    /// <summary>Every pause ends at once, and counts as ten seconds.</summary>
    private sealed class HastyTime : TimeProvider
    {
        private long _now;

        public override long GetTimestamp() => _now;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _now += 10 * TimestampFrequency;
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
