using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>A drill on a node. The agent ends it in time, and the command waits until the heartbeats are back.</summary>
internal sealed class NodeDrill(string state, ControlRequest drill, NodeReport before, TimeProvider time)
{
    private static readonly TimeSpan LongestReturn = TimeSpan.FromMinutes(1);

    private readonly long _began = time.GetTimestamp();
    private bool _wasSeen;

    public static FollowedOperation Start(ParseResult parsed, TimeProvider time)
    {
        var state = parsed.GetRequiredValue(Flags.StateDirectory);
        var before = ReportOf(state);
        var request = RequestOf(parsed, before.Node);
        var topology = StoredRevisions.Newest(StateDirectory.Open(state));
        if (FaultNames.UnknownNode(topology, request.Peers.Select(peer => ("", peer))) is { } unknown)
            throw Refusals.Of(unknown);
        ControlClient.Ask(state, request);
        var started = new NodeDrill(state, request, before, time);
        return new NodeOperation(OperationKind.Drill, before.Node, time)
            .Following(ActionProgress.Initial, started.Read, () => "The drill ends by itself, or with \"clusterportal drill 0\".");
    }

    private static IEnumerable<string> Heard(NodeReport report) => report.Peers.Where(peer => peer.Up).Select(peer => peer.Node);

    private static NodeReport ReportOf(string state) =>
        JsonSerializer.Deserialize(ControlClient.Ask(state, new("report")).Text!, ContractJson.Default.NodeReport)!;

    private static ControlRequest RequestOf(ParseResult parsed, string self)
    {
        var first = parsed.GetValue(DrillVerb.PresetOrSeconds);
        var cuts = PreviewVerb.Cuts(parsed);
        var hasOnlyArguments = cuts.Count == 0 && !parsed.Has(DrillVerb.Seconds);
        if (hasOnlyArguments && int.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds))
            return new(OperationKind.Drill) { Seconds = seconds, Peers = parsed.GetValue(DrillVerb.Nodes) ?? [] };
        if (first is not null || !cuts.TrueForAll(cut => cut.BothWays && (cut.From == self || cut.To == self)))
        {
            throw new CliException(ExitCode.Usage,
                "A node cuts only its own links, in both directions: \"drill SECONDS NODE...\". Presets and other cuts need a portal.");
        }

        var peers = cuts.ConvertAll(cut => cut.From == self ? cut.To : cut.From);
        return new(OperationKind.Drill) { Seconds = parsed.GetValue(DrillVerb.Seconds) ?? DrillVerb.UsualSeconds, Peers = peers };
    }

    private ActionProgress Read()
    {
        var report = ReportOf(state);
        var sinceEnd = time.GetElapsedTime(_began) - TimeSpan.FromSeconds(drill.Seconds);
        var isDropping = report.Warnings.Any(warning => NodeWarning.CodeOf(warning) == NodeWarning.Drill);
        _wasSeen |= isDropping;
        if (sinceEnd < TimeSpan.Zero && (isDropping || !_wasSeen))
            return ActionProgress.Initial with { WaitsFor = $"the heartbeats of {string.Join(", ", drill.Peers)} are dropped" };
        if (sinceEnd < TimeSpan.FromSeconds(-1))
            return new(OperationState.Cancelled, []) { Error = "The drill was ended early." };
        var cut = Heard(before).Intersect(drill.Peers, StringComparer.Ordinal);
        if (cut.Except(Heard(report), StringComparer.Ordinal).FirstOrDefault() is not { } missing)
            return new(OperationState.Done, []);
        return sinceEnd > LongestReturn
            ? new(OperationState.Failed, []) { Error = $"The drill is over, but {missing} is still unreachable. See status." }
            : ActionProgress.Initial with { WaitsFor = $"{missing} is still unreachable" };
    }
}
