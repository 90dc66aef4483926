using ClusterPortal.Client.Shell.Edits;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.HostSetup;
using ClusterPortal.Client.Shell.Verbs;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>The shared commands, through a portal's REST API.</summary>
internal sealed class PortalBackEnd(Session session) : IBackEnd
{
    public Task<int> StatusAsync() => StatusCommand.RunAsync(session);

    public Task EventsAsync() => EventsCommand.RunAsync(session);

    public Task GetAsync(string list) => GetCommand.RunAsync(session, list);

    public Task<IEnumerable<ClusterVip>> VipsAsync() => GetCommand.VipsAsync(session);

    public Task ConnectionsAsync() => ConnectionsCommand.RunAsync(session);

    public Task PreviewAsync() => WhatIfCommands.PreviewAsync(session);

    public Task ReportAsync() => ReportCommand.RunAsync(session);

    public Task ExportAsync() => ExportCommand.RunAsync(session);

    public Task PlanAsync() => TopologyCommands.PlanAsync(session);

    public Task ApplyAsync() => TopologyCommands.ApplyAsync(session);

    public async Task<Draft> DraftAsync() => await TopologyCommands.DraftAsync(session, await session.ClusterAsync());

    public Task EditAsync(Action<Draft> edit) => TopologyCommands.EditAsync(session, edit);

    public async Task HostSetupAsync()
    {
        var topology = (await DraftAsync()).Topology();
        var own = ThisNode.Read();
        HostSetupVerb.Print(session.Args, topology, own?.Cluster == topology.Name ? own.Name : null);
    }

    public Task RollbackAsync() => RollbackCommand.RunAsync(session, session.Args.GetValue(ChangeVerbs.RollbackRevision));

    public Task<int> ActAsync(ActionVerb verb) => ActionCommands.RunAsync(session, verb);

    public Task DrillAsync() => WhatIfCommands.DrillAsync(session);
}
