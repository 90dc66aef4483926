using System.CommandLine;
using System.CommandLine.Parsing;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Client.Shell.Edits;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.HostSetup;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The shared commands, through the agent of this node.</summary>
internal sealed class NodeBackEnd(ParseResult parsed, TimeProvider time) : IBackEnd
{
    private readonly string _state = parsed.GetRequiredValue(Flags.StateDirectory);
    private readonly Printer _printer = new(parsed.GetRequiredValue(Flags.Output));
    private bool _hasPortalActed;

    /// <value>Null: the node is in no cluster, or the user may not read that.</value>
    private AgentIdentity? Identity =>
        Directory.Exists(_state) && !ControlPaths.IsForbidden(_state) ? StateDirectory.Open(_state).ReadIdentity() : null;

    /// <param name="cluster">The one that the user means, if they have said so.</param>
    public async Task<int> RunAsync(string? cluster, Func<IBackEnd, Task<int>> command)
    {
        if (cluster is not null && Identity?.Cluster is var own && own != cluster)
        {
            var mistake = $"This node is not in the cluster {cluster}{(own is null ? ", or you are not root" : $", but in {own}")}. "
                + "To reach it through a portal, run \"clusterportal login URL\".";
            if (parsed.GetValue(Flags.Nagios))
                return PluginResult.Unknown(mistake).Print();
            throw new CliException(ExitCode.NotFound, mistake);
        }

        var exitCode = await command(this);
        if (parsed.GetValue(Flags.Reason) is { } reason && !parsed.GetValue(Flags.DryRun) && !_hasPortalActed)
            Record(reason);
        return exitCode;
    }

    public Task<int> StatusAsync() => StatusCommand.RunAsync(parsed, time, CancellationToken.None);

    public Task EventsAsync() => new EventsCommand(parsed, _printer).RunAsync(time);

    public Task GetAsync(string list) => Done(() => QueryCommands.Get(list, parsed, _printer));

    public Task<IEnumerable<ClusterVip>> VipsAsync() => Task.FromResult(QueryCommands.Vips(parsed));

    public Task ConnectionsAsync() => Done(() => QueryCommands.PrintConnections(parsed, _printer));

    public Task PreviewAsync() => Done(() => QueryCommands.Preview(parsed, _printer));

    public Task ReportAsync() =>
        Done(() => ReportVerb.Print(ReportCommand.Write(_state, parsed.GetValue(ReportVerb.File), time.GetUtcNow()), _printer));

    public Task ExportAsync() => Done(() => HistoryCommands.Export(parsed));

    public Task PlanAsync() => ChangeCommands.PlanAsync(Change());

    public Task ApplyAsync() => ChangeCommands.ApplyFileAsync(Change());

    public Task<Draft> DraftAsync() => Task.FromResult(ChangeCommands.DraftOf(Change()));

    public Task EditAsync(Action<Draft> edit) => ChangeCommands.EditAsync(Change(), edit);

    public Task HostSetupAsync() => Done(() =>
    {
        var state = StateDirectory.Open(_state);
        var held = state.ReadRevision() ?? throw AgentStart.NotEnrolled(state);
        HostSetupVerb.Print(parsed, CanonicalJson.ReadStored(held.Document), Identity?.Node);
    });

    public Task RollbackAsync() => ChangeCommands.RollbackAsync(Change());

    public Task<int> ActAsync(ActionVerb verb)
    {
        _hasPortalActed = verb.Kind is OperationKind.OutOfService or OperationKind.InService && Identity?.Portal is not null;
        return _hasPortalActed ? OwnService.RunAsync(parsed, verb) : new NodeActions(parsed, time).RunAsync(verb);
    }

    public Task DrillAsync() => new NodeActions(parsed, time).DrillAsync(Identity?.Node);

    private static Task Done(Action command)
    {
        command();
        return Task.CompletedTask;
    }

    private ChangeSession Change() => new(parsed, time, CancellationToken.None);

    /// <summary>Without a portal there is no audit log, so the reason becomes an event.</summary>
    private void Record(string reason)
    {
        var verb = string.Join(' ', parsed.Tokens.Where(token => token.Type == TokenType.Command).Select(token => token.Value));
        var subjects = parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(one => one.Tokens).Select(token => token.Value);
        var user = Environment.GetEnvironmentVariable("SUDO_USER") ?? Environment.UserName;
        var target = subjects.FirstOrDefault(subject => !subject.Contains("://", StringComparison.Ordinal)); // a URL may be a secret
        try
        {
            ControlClient.Ask(_state, new(EventKind.OperatorAction, Target: target) { Arguments = [verb, user, reason] });
        }
        catch (AgentException e)
        {
            Terminal.Note($"warning: The reason was not stored. {e.Message}");
        }
    }
}
