using ClusterPortal.Client.Shell.Verbs;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>The shared commands, through a portal's REST API.</summary>
internal sealed class PortalBackEnd(Session session) : IBackEnd
{
    public IClusterReader Reader => new PortalReader(session);

    public IChangeBackEnd Changes => new PortalChanges(session);

    public IActionBackEnd Actions => new PortalActions(session);

    public IAlertBackEnd Alerts => new PortalAlerts(session);

    public CancellationToken Cancel => session.Cancel;
}
