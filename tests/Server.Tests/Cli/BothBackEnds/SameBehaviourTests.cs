using System.CommandLine;
using System.Diagnostics;
using ClusterPortal.Client.Shell.Commands;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Cli.BothBackEnds;

/// <summary>A shared command prints the same and exits with the same code, through a portal and on a node.</summary>
public sealed class SameBehaviourTests(ITestOutputHelper output)
{
    /// <summary>The two clusters reach a state at different times. A difference that lasts longer is one of the commands.</summary>
    private static readonly TimeSpan LongestLag = TimeSpan.FromSeconds(30);

    [Fact]
    public void Every_shared_command_has_a_row()
    {
        var root = CliUser.Commands();
        var shared = Leaves(root, "").Where(leaf => leaf.Command.Options.Contains(Flags.StateDirectory)).ToList();
        var calls = CommandRows.All.Select(row => root.Parse(row.Line.Split(' '))).ToList();

        Assert.All(calls, call => Assert.Empty(call.Errors));
        Assert.Contains(shared, leaf => leaf.Path == "get diff");
        Assert.Empty(shared.Where(leaf => !calls.Exists(call => call.CommandResult.Command == leaf.Command)).Select(leaf => leaf.Path));
    }

    [Fact]
    public void No_kind_of_event_is_taken_for_a_typing_error() => Assert.Empty(
        typeof(EventKind).GetFields().Where(field => field.IsLiteral).Select(field => $"{field.GetRawConstantValue()}")
            .Except(Wording.EventKinds(), StringComparer.Ordinal));

    [RootFact]
    public async Task Every_row_holds_through_a_portal_and_on_a_node()
    {
        await using var twins = new TwinClusters();
        await twins.StartAsync();
        var faults = new List<string>();
        foreach (var row in CommandRows.All)
        {
            if (await FaultAsync(twins, row) is { } fault)
                faults.Add($"{row.Line}: {fault}");
        }

        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    private static IEnumerable<(string Path, Command Command)> Leaves(Command command, string path) => command.Subcommands.Count == 0
        ? [(path, command)]
        : command.Subcommands.SelectMany(below => Leaves(below, $"{path} {below.Name}".TrimStart()));

    private async Task<string?> FaultAsync(TwinClusters twins, CommandRow row)
    {
        row.Before?.Invoke(twins);
        var waiting = Stopwatch.StartNew();
        var (portal, node) = await twins.RunAsync(row.Line);
        while (row.OnlyReads && row.Fault(portal, node) is not null && waiting.Elapsed < LongestLag)
            (portal, node) = await twins.RunAsync(row.Line);
        var fault = row.Fault(portal, node);
        output.WriteLine($"# {CommandLine.Name} {row.Line}: {fault ?? "alike"}");
        if (fault is null)
            return null;
        return $"{fault}\nportal: {portal.Code}\n{portal.Out}{portal.Errors}node: {node.Code}\n{node.Out}{node.Errors}";
    }
}
