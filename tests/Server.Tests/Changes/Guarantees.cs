using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>Compares what the portal announced with what clients saw. Each method returns the differences.</summary>
/// <param name="clients">Those that were served before the step.</param>
internal sealed class Guarantees(IReadOnlyList<Impact> plan, IReadOnlyList<Client> clients)
{
    /// <summary>
    /// The simulated network and disks are slower than those of a prediction, and nodes get a revision up to 20 ms apart.
    /// </summary>
    private const double ToleranceMs = 150;

    /// <summary>A plan counts a program's stop as downtime, while a simulated client is served until its end.</summary>
    private const double LongestStopMs = 2_000;

    /// <value>The clients of groups that a caveat names.</value>
    public IReadOnlyList<Client> MayRestart { get; init; } = [];

    public ExemptionCounts Exemptions { get; init; } = new();

    /// <value>The nodes that the cluster has fenced during the step.</value>
    public IReadOnlyList<string> Fenced { get; init; } = [];

    public IEnumerable<string> NothingUnannounced() => clients.Where(client => client.Gaps > 0 && ImpactOn(client) is null)
        .Where(client => client.Node is null
            || !Exemptions.Excuses(Exemption.Restarts, MayRestart.Any(warned => warned.Key == client.Key)))
        .Select(client => $"not announced: {client}")
        .Concat(Fenced.Where(node => !plan.Any(i => i.Effect == ImpactEffect.Fence && i.Subject == node))
            .Select(node => $"not announced: {node} is fenced"));

    public IEnumerable<string> NothingInterrupted() => clients.Where(client => client.Gaps > 0).Select(client => $"interrupted: {client}");

    /// <param name="slackMs">For what depends on the phase of the heartbeats.</param>
    public IEnumerable<string> PlanHappened(double slackMs)
    {
        foreach (var impact in plan)
        {
            if (impact.Effect == ImpactEffect.Fence && Fenced.Contains(impact.Subject))
                continue;
            var client = clients.FirstOrDefault(c => c.IsSubjectOf(impact));
            // The copies of a clone restart at the same moment only in the worst case, which is what a plan shows.
            if (client is { IsOfClone: true } && impact.To is not null && client.IsOn(impact.To)
                && !(client.DowntimeMs > impact.DowntimeMs))
                continue;
            var early = ToleranceMs + slackMs + (impact.Kind == ImpactKind.Resource ? LongestStopMs : 0);
            if (client is null || client.Gaps == 0 || !client.IsOn(impact.To)
                || client.DowntimeMs > impact.DowntimeMs + ToleranceMs + slackMs || client.DowntimeMs < impact.DowntimeMs - early)
                yield return $"announced \"{impact.Message}\", seen {client?.ToString() ?? "no client"}";
        }
    }

    private Impact? ImpactOn(Client client) => plan.FirstOrDefault(client.IsSubjectOf);
}
