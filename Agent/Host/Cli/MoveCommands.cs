using System.CommandLine;
using ClusterPortal.Agent.Host.Control;
using ClusterPortal.Agent.Host.Errors;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>standby</c> and <c>move</c>, which end when the groups serve again.</summary>
internal sealed class MoveCommands(TimeProvider time)
{
    private readonly Option<string> _directory = AgentCommandLine.StateDirOption();
    private readonly Option<bool> _noWait = new("--no-wait") { Description = "Return as soon as the agent has the request." };

    public Command Standby()
    {
        var command = new Command("standby", "Move all groups off this node, and run nothing until online.") { _noWait, _directory };
        command.SetAction((parsed, cancellation) =>
            RunAsync(parsed, new("standby"), watch => watch.StandbyAsync(cancellation), watch => watch.WarnOfStandbyAsync(cancellation)));
        return command;
    }

    public Command Move()
    {
        var group = new Argument<string>("group") { Description = "The group." };
        var node = new Argument<string?>("node")
        {
            Description = "The target node. Default: undo an earlier move.",
            DefaultValueFactory = _ => null,
        };
        var command = new Command("move", "Move a group to a node.") { group, node, _noWait, _directory };
        command.SetAction((parsed, cancellation) =>
        {
            var (name, target) = (parsed.GetRequiredValue(group), parsed.GetValue(node));
            return RunAsync(parsed, new("move", name, target), watch => watch.MoveAsync(name, target, cancellation));
        });
        return command;
    }

    private async Task<int> RunAsync(
        ParseResult parsed, ControlRequest request, Func<MoveWatch, Task> follow, Func<MoveWatch, Task>? warn = null)
    {
        var state = parsed.GetRequiredValue(_directory);
        var watch = parsed.GetValue(_noWait) ? null : MoveWatch.Before(state, time, Console.Out, Console.Error);
        if (watch is not null && warn is not null)
            await warn(watch);
        var response = ControlClient.Ask(state, request);
        await Console.Out.WriteAsync(response.Text);
        if (response.Note is { } note)
            await Console.Error.WriteLineAsync(note);
        if (watch is null && !parsed.GetValue(_noWait))
            await Console.Error.WriteLineAsync("The running agent does not report the progress. status shows the result.");
        // A move to a node that is ruled out has always been a valid way to pin a group for later.
        if (watch is not null && (request.Target is null || response.Note is null))
            await follow(watch);
        return ExitCodes.Ok;
    }
}
