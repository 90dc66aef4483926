namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>
/// How one resource is started, stopped and asked, by the rules of its kind. Calls wait on the calling thread, each at most as long as given.
/// A start of what runs and a stop of what is stopped succeed.
/// </summary>
internal interface IResourceKind
{
    /// <value>The last <see cref="Start"/> failed before it could do anything, because this node cannot run the resource.</value>
    bool StartDidNothing => false;

    /// <value>What was left of the last <see cref="Start"/> after it was killed.</value>
    IReadOnlyList<string> StartSurvivors => [];

    /// <value>Its start program may return before the status shows the daemon.</value>
    bool StartsInBackground => false;

    /// <summary>Null, or why it did not start.</summary>
    string? Start(TimeSpan longest);

    /// <summary>Null, or why it did not stop.</summary>
    string? Stop(TimeSpan longest, CancellationToken cancellation);

    /// <summary>Null when it cannot be asked: then the success of its stop is its word.</summary>
    /// <param name="interval">How often it is asked; zero: once, to find out.</param>
    ResourceWord? Ask(TimeSpan longest, TimeSpan interval, CancellationToken cancellation);
}
