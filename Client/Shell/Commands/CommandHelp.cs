using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace ClusterPortal.Client.Shell.Commands;

/// <summary>The parser's help of a command, followed by its examples.</summary>
internal sealed class CommandHelp(HelpAction usual) : SynchronousCommandLineAction
{
    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        var output = parseResult.InvocationConfiguration.Output;
        if (parseResult.CommandResult.Parent is null)
        {
            output.WriteLine(string.Join('\n', HelpPage.Short()));
            return 0;
        }

        var exitCode = usual.Invoke(parseResult);
        var examples = HelpExamples.Of(parseResult.CommandResult);
        if (examples.Count > 0)
            output.WriteLine("Examples:");
        foreach (var example in examples)
            output.WriteLine($"  # {example.Purpose}\n  {example.Line}");
        return exitCode;
    }
}
