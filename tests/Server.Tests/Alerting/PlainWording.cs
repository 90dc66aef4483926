using ClusterPortal.Server.Alerts;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Alerting;

internal sealed class PlainWording : IAlertWording
{
    public IAlertWording Chinese => this;

    public string Describe(ClusterEvent happened) => happened.Kind;

    public string Translate(string message) => message;

    public string Cause(FailoverStory story) => story.Cause;

    public string Link(string cluster) => "/" + cluster;
}
