using System.CommandLine;
using ClusterPortal.Client.Shell.Verbs;

namespace ClusterPortal.Client.Shell.Commands;

/// <summary>The agent's program, as the command line reaches it: by being that program, or by starting it.</summary>
internal interface INodeProgram
{
    bool IsInstalled { get; }

    /// <summary>The commands that concern this machine alone, such as <c>init</c>.</summary>
    IEnumerable<Command> Commands();

    /// <returns>The exit code.</returns>
    Task<int> RunAsync(ParseResult parsed, Func<IBackEnd, Task<int>> command);
}
