using System.CommandLine;
using System.CommandLine.Parsing;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.PortalCommands;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The shared commands, through the agent of this node.</summary>
internal sealed class NodeBackEnd(ParseResult parsed, TimeProvider time) : IBackEnd
{
    private readonly string _state = parsed.GetRequiredValue(Flags.StateDirectory);

    public IChangeBackEnd Changes => new NodeChanges(parsed, time);

    public IActionBackEnd Actions => new NodeActions(parsed, time);

    public IAlertBackEnd Alerts => new NodeAlerts(_state, time);

    public CancellationToken Cancel => CancellationToken.None;

    public IClusterReader Reader => new NodeReader(_state, time);

    /// <value>Null: the node is in no cluster, or the user may not read that.</value>
    private AgentIdentity? Identity =>
        Directory.Exists(_state) && !ControlPaths.IsForbidden(_state) ? StateDirectory.Open(_state).ReadIdentity() : null;

    private bool IsOfAlerts => parsed.Tokens.FirstOrDefault(token => token.Type == TokenType.Command)?.Value == AlertVerbs.Name;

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

        if (OwnService.VerbOf(parsed) is { } verb && Identity?.Portal is not null)
            return await OwnService.RunAsync(parsed, verb, command);
        if (IsOfAlerts && Identity?.Portal is not null)
            return await Session.RunAsync(parsed, session => command(new PortalBackEnd(session)));
        var exitCode = await command(this);
        if (parsed.GetValue(Flags.Reason) is { } reason && !parsed.GetValue(Flags.DryRun))
            Record(reason);
        return exitCode;
    }

    /// <summary>Without a portal there is no audit log, so the reason becomes an event.</summary>
    private void Record(string reason)
    {
        var verb = string.Join(' ', parsed.Tokens.Where(token => token.Type == TokenType.Command).Select(token => token.Value));
        var subjects = parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(one => one.Tokens).Select(token => token.Value);
        var target = subjects.FirstOrDefault(subject => !subject.Contains("://", StringComparison.Ordinal)); // a URL may be a secret
        try
        {
            ControlClient.Ask(_state, new(EventKind.OperatorAction, Target: target) { Arguments = [verb, NodeOperation.User, reason] });
        }
        catch (AgentException e)
        {
            Terminal.Note($"warning: The reason was not stored. {e.Message}");
        }
    }
}
