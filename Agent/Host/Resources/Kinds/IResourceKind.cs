using ClusterPortal.Agent.Core.Execution;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>
/// How one resource is started, stopped and asked, by the rules of its kind. Calls wait on the calling thread, each at most as long as given.
/// A start of what runs and a stop of what is stopped succeed.
/// </summary>
internal interface IResourceKind
{
    /// <value>Its start program may return before the status shows the daemon.</value>
    bool StartsInBackground => false;

    ActionResult Start(TimeSpan longest);

    /// <summary>The same when a recent status said "stopped", so that none is needed first.</summary>
    ActionResult StartStopped(TimeSpan longest) => Start(longest);

    ActionResult Stop(TimeSpan longest, CancellationToken cancellation);

    /// <summary>The resource's status. Null if the kind has no status call; a successful stop then counts as proof.</summary>
    /// <param name="interval">The monitor's interval; zero for a single probe.</param>
    ResourceWord? Ask(TimeSpan longest, TimeSpan interval, CancellationToken cancellation);
}
