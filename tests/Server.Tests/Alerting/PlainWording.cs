using ClusterPortal.Server.Alerts;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Alerting;

internal sealed class PlainWording : IAlertWording
{
    public string English(ClusterEvent happened) => happened.Kind;

    public string Cause(FailoverStory story) => story.Cause;

    public string Link(string cluster) => "/" + cluster;
}
