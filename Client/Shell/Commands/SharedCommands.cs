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
        WithExitCode(StatusVerb.Build(), (parsed, backEnd) => new StatusVerb(parsed, backEnd.Reader, backEnd.Cancel).RunAsync()),
        Get(),
        Alerts(),
        Reading(new(EventsVerb.Build(), EventsVerb.RunAsync)),
        Reading(new(ConnectionsVerb.Build(), ConnectionsVerb.RunAsync)),
        Reading(new(ReportVerb.Build(), ReportVerb.RunAsync)),
        Reading(new(ExportVerb.Build(), ExportVerb.RunAsync)),
        Change(ChangeVerbs.Plan(), (_, flow) => flow.ApplyAsync()),
        Change(ChangeVerbs.Apply(), (_, flow) => flow.ApplyAsync()),
        Change(ChangeVerbs.Rollback(), (_, flow) => flow.RollbackAsync()),
        .. EditVerb.All(verb => Change(ChangeVerbs.WithOptions(verb.Command), verb.RunAsync)),
        Reading(new(HostSetupVerb.Build(), (parsed, reader, _) => HostSetupVerb.RunAsync(parsed, reader))),
        .. ActionVerb.All.Select(verb => Act(verb.Build(), (flow, actions) => flow.RunAsync(actions, verb))),
        Reading(new(PreviewVerb.Build(), PreviewVerb.RunAsync)),
        Act(DrillVerb.Build(), (flow, actions) => flow.DrillAsync(actions)),
        .. FileVerbs.All().Select(verb => WithoutCluster(verb.Command, verb.Run)),
    ];

    private static Command WithoutCluster(Command command, Action<ParseResult, Printer> run)
    {
        command.SetAction(parsed => run(parsed, new(parsed.GetRequiredValue(Flags.Output))));
        return command;
    }

    private Command Get()
    {
        var get = new Command("get", "List nodes, groups, VIPs, services, real servers, failovers, revisions and more.");
        Array.ForEach([.. GetVerb.Lists().Select(Reading), .. GetCommand.OnlyOfPortal()], get.Add);
        return get;
    }

    private Command Alerts()
    {
        var alerts = OfAlerts(AlertVerbs.List(), verbs => verbs.ListAsync());
        Array.ForEach([OfAlerts(AlertVerbs.Test(), verbs => verbs.TestAsync()), .. AlertCommands.All()], alerts.Add);
        return alerts;
    }

    private Command OfAlerts(Command command, Func<AlertVerbs, Task> run) => WithExitCode(command, async (parsed, backEnd) =>
    {
        await run(new(parsed, backEnd.Alerts, backEnd.Cancel));
        return (int)ExitCode.Ok;
    });

    private Command Reading(ReadingVerb verb) => WithExitCode(verb.Command, async (parsed, backEnd) =>
    {
        await verb.RunAsync(parsed, backEnd.Reader, new(parsed.GetRequiredValue(Flags.Output)));
        return (int)ExitCode.Ok;
    });

    private Command Change(Command command, Func<ParseResult, ChangeFlow, Task> run) => WithExitCode(command, async (parsed, backEnd) =>
    {
        await run(parsed, new(parsed, backEnd.Changes, backEnd.Reader, backEnd.Cancel));
        return (int)ExitCode.Ok;
    });

    private Command Act(Command command, Func<ActionFlow, IActionBackEnd, Task> run) => WithExitCode(command, async (parsed, backEnd) =>
    {
        await run(new(parsed, backEnd.Cancel), backEnd.Actions);
        return (int)ExitCode.Ok;
    });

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
