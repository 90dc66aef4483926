using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Alerting;

/// <summary>The words and links that alerts take from the dashboard, in one language.</summary>
public interface IAlertWording
{
    IAlertWording Chinese { get; }

    string Describe(ClusterEvent happened);

    string Cause(FailoverStory story);

    /// <summary>An English message in this language, if it has a translation.</summary>
    string Translate(string message);

    /// <summary>The URL of a cluster's main page, without a trailing slash. Null: it has no portal.</summary>
    string? Link(string cluster);
}
