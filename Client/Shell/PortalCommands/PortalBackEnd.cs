using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.HostSetup;
using ClusterPortal.Client.Shell.Verbs;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>The shared commands, through a portal's REST API.</summary>
internal sealed class PortalBackEnd(Session session) : IBackEnd
{
    public IChangeBackEnd Changes => new PortalChanges(session);

    public IActionBackEnd Actions => new PortalActions(session);

    public CancellationToken Cancel => session.Cancel;

    public Task<int> StatusAsync() => StatusCommand.RunAsync(session);

    public Task EventsAsync() => EventsCommand.RunAsync(session);

    public Task GetAsync(string list) => GetCommand.RunAsync(session, list);

    public Task<IEnumerable<ClusterVip>> VipsAsync() => GetCommand.VipsAsync(session);

    public Task ConnectionsAsync() => ConnectionsCommand.RunAsync(session);

    public Task PreviewAsync() => WhatIfCommands.PreviewAsync(session);

    public Task ReportAsync() => ReportCommand.RunAsync(session);

    public Task ExportAsync() => ExportCommand.RunAsync(session);

    public async Task HostSetupAsync()
    {
        var topology = (await Changes.DraftAsync()).Topology();
        var own = ThisNode.Read();
        HostSetupVerb.Print(session.Args, topology, own?.Cluster == topology.Name ? own.Name : null);
    }
}
