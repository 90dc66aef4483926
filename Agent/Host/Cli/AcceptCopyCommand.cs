using System.CommandLine;
using ClusterPortal.Agent.Host.Resources.Coordinated;
using ClusterPortal.Agent.Host.State.Control;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>accept-copy</c>: the operator's way past the comparison of a database's copies.</summary>
internal static class AcceptCopyCommand
{
    public static Command Build()
    {
        var directory = AgentCommandLine.StateDirOption();
        var clone = new Argument<string>("clone") { Description = "The PostgreSQL or Redis clone." };
        const string description = "Make this node's database the next primary. Writes that only other copies have are lost.";
        var command = new Command("accept-copy", description) { clone, directory };
        command.SetAction(parsed => Console.Out.Write(
            ControlClient.Ask(parsed.GetRequiredValue(directory), new(CoordinatedCopies.AcceptVerb, parsed.GetValue(clone))).Text));
        return command;
    }
}
