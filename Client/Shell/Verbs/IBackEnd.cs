namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>Carries out one run of a shared command: through a portal, or through the agent of this node.</summary>
internal interface IBackEnd
{
    IChangeBackEnd Changes { get; }

    IActionBackEnd Actions { get; }

    /// <value>A signal has ended the command.</value>
    CancellationToken Cancel { get; }

    /// <returns>The exit code.</returns>
    Task<int> StatusAsync();

    Task EventsAsync();

    Task GetAsync(string list);

    /// <summary>Those of the chosen cluster; if none is chosen, of all that the user may see.</summary>
    Task<IEnumerable<ClusterVip>> VipsAsync();

    Task ConnectionsAsync();

    Task PreviewAsync();

    Task ReportAsync();

    Task ExportAsync();

    Task HostSetupAsync();
}
