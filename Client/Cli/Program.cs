using ClusterPortal.Client.Cli;
using ClusterPortal.Client.Shell.Commands;

var agent = new InstalledAgent(args);
var commandLine = new CommandLine(CommandLine.Name, agent);
if (CommandLine.CommandIn(args) is { } name && CommandList.IsOfNode(name))
    return commandLine.Report(agent.Become());
return await commandLine.InvokeAsync(args);
