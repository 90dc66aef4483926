using System.CommandLine;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.HostSetup;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.PortalCommands;
using ClusterPortal.Client.Shell.Verbs;

namespace ClusterPortal.Client.Shell.Commands;

/// <summary>The commands that work both through a portal and on a node, and the choice between the two.</summary>
/// <param name="staysOnNode">The program was called as <c>clusterportal-agent</c>, which has never used a login.</param>
internal sealed class SharedCommands(INodeProgram node, bool staysOnNode)
{
    public IEnumerable<Command> All() =>
    [
        WithExitCode(Status(), backEnd => backEnd.StatusAsync()),
        Get(),
        Shared(Events(), backEnd => backEnd.EventsAsync()),
        Shared(ConnectionsVerb.Build(), backEnd => backEnd.ConnectionsAsync()),
        Shared(ReportVerb.Build(), backEnd => backEnd.ReportAsync()),
        Shared(ExportVerb.Build(), backEnd => backEnd.ExportAsync()),
        Change(ChangeVerbs.Plan(), (_, flow) => flow.ApplyAsync()),
        Change(ChangeVerbs.Apply(), (_, flow) => flow.ApplyAsync()),
        Change(ChangeVerbs.Rollback(), (_, flow) => flow.RollbackAsync()),
        .. EditVerb.All(verb => Change(ChangeVerbs.WithOptions(verb.Command), verb.RunAsync)),
        Shared(HostSetupVerb.Build(), backEnd => backEnd.HostSetupAsync()),
        .. ActionVerb.All.Select(verb => Act(verb.Build(), (flow, actions) => flow.RunAsync(actions, verb))),
        Shared(PreviewVerb.Build(), backEnd => backEnd.PreviewAsync()),
        Act(DrillVerb.Build(), (flow, actions) => flow.DrillAsync(actions)),
        .. FileVerbs.All().Select(verb => WithoutCluster(verb.Command, verb.Run)),
    ];

    private static Command Status() =>
        new("status", "Show the cluster's health, where its groups run, and each problem with its remedy. A portal lists its clusters.")
        {
            Flags.ClusterArgument, Flags.Watch, Flags.CheckHealth, Flags.Nagios, Flags.Json,
        };

    private static Command Events() => new("events", "Show the latest events, oldest first.")
    {
        Flags.ClusterArgument, EventFlags.Follow, SinceFlag.Option, EventFlags.Limit, EventFlags.Node, EventFlags.Kind, EventFlags.Severity,
    };

    private static Command WithoutCluster(Command command, Action<ParseResult, Printer> run)
    {
        command.SetAction(parsed => run(parsed, new(parsed.GetRequiredValue(Flags.Output))));
        return command;
    }

    private Command Get()
    {
        var get = new Command("get", "List nodes, groups, VIPs, services, real servers, failovers, revisions and more.");
        var lists = GetVerb.Lists().Select(list => Shared(list, backEnd => backEnd.GetAsync(list.Name)));
        var vips = WithExitCode(VipsVerb.Build(), async (parsed, backEnd) =>
        {
            VipsVerb.Print(await backEnd.VipsAsync(), new(parsed.GetRequiredValue(Flags.Output)));
            return (int)ExitCode.Ok;
        });
        Array.ForEach([.. lists, vips, .. GetCommand.OnlyOfPortal()], get.Add);
        return get;
    }

    private Command Change(Command command, Func<ParseResult, ChangeFlow, Task> run) => WithExitCode(command, async (parsed, backEnd) =>
    {
        await run(parsed, new(parsed, backEnd.Changes, backEnd.Cancel));
        return (int)ExitCode.Ok;
    });

    private Command Act(Command command, Func<ActionFlow, IActionBackEnd, Task> run) => WithExitCode(command, async (parsed, backEnd) =>
    {
        await run(new(parsed, backEnd.Cancel), backEnd.Actions);
        return (int)ExitCode.Ok;
    });

    private Command Shared(Command command, Func<IBackEnd, Task> run) => WithExitCode(command, async backEnd =>
    {
        await run(backEnd);
        return (int)ExitCode.Ok;
    });

    private Command WithExitCode(Command command, Func<IBackEnd, Task<int>> run) => WithExitCode(command, (_, backEnd) => run(backEnd));

    private Command WithExitCode(Command command, Func<ParseResult, IBackEnd, Task<int>> run)
    {
        command.Add(Flags.StateDirectory);
        command.SetAction((parsed, _) => UsesNode(parsed)
            ? node.RunAsync(parsed, backEnd => run(parsed, backEnd))
            : Session.RunAsync(parsed, session => run(parsed, new PortalBackEnd(session))));
        return command;
    }

    private bool UsesNode(ParseResult parsed)
    {
        if (staysOnNode || parsed.Has(Flags.StateDirectory))
            return true;
        if (Login.IsExplicit || !node.IsInstalled)
            return false;
        if (!Login.IsLocal)
            return true;

        // The portal on this machine cannot show a cluster that it does not manage.
        var named = Flags.ClusterOf(parsed) ?? Login.Variable("CLUSTERPORTAL_CLUSTER");
        return ThisNode.Read() is { Portal: null } own && (named ?? own.Cluster) == own.Cluster;
    }
}
