namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>Carries out one run of a shared command: through a portal, or through the agent of this node.</summary>
internal interface IBackEnd
{
    IClusterReader Reader { get; }

    IChangeBackEnd Changes { get; }

    IActionBackEnd Actions { get; }

    IAlertBackEnd Alerts { get; }

    /// <value>A signal has ended the command.</value>
    CancellationToken Cancel { get; }
}
