using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Alerting;

/// <summary>A recipient that the agents serve: the alert command, or a webhook of a cluster without a portal.</summary>
/// <param name="Webhook">Null: it is the command.</param>
internal sealed record Addressee(Recipient? Webhook)
{
    public const string Command = "alerts.command";

    public string Key { get; } = Webhook?.Key ?? Command;

    public string Shown => Webhook?.Shown ?? Command;

    public bool NeedsRepeats => Webhook?.NeedsRepeats == true;

    public static List<Addressee> Of(ClusterTopology topology, bool hasPortal)
    {
        List<Addressee> all = hasPortal ? [] : [.. Recipient.Of(topology).Where(to => !to.IsMail).Select(to => new Addressee(to))];
        if (topology.Alerts.Command is not null)
            all.Add(new(Webhook: null));
        return all;
    }
}
