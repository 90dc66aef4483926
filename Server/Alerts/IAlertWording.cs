using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Alerts;

/// <summary>The words and links that alerts take from the dashboard.</summary>
public interface IAlertWording
{
    string English(ClusterEvent happened);

    string Cause(FailoverStory story);

    /// <summary>The URL of a cluster's main page, without a trailing slash.</summary>
    string Link(string cluster);
}
