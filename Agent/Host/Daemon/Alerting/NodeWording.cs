using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Daemon.Alerting;

/// <summary>The agents' alerts have the command line's English, and no links.</summary>
internal sealed class NodeWording : IAlertWording
{
    public static NodeWording English { get; } = new();

    public IAlertWording Chinese => this;

    public string Describe(ClusterEvent happened) => Wording.Event(happened);

    public string Cause(FailoverStory story) => Wording.MoveCause(story.Cause);

    public string Translate(string message) => message;

    public string? Link(string cluster) => null;
}
