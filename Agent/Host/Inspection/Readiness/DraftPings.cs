using System.Net;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Inspection.Readiness;

/// <summary>Finds the ping groups of a draft that this node would take for lost.</summary>
internal static class DraftPings
{
    private const int Rounds = 2;
    private static readonly TimeSpan Round = TimeSpan.FromMilliseconds(800);

    public static IEnumerable<DraftFinding> Silent(
        IEnumerable<DraftPing> groups, Func<IPAddress, TimeSpan, TimeSpan?> ping, CancellationToken end)
    {
        return groups.Where(group => !Enumerable.Repeat(group.Addresses, Rounds).SelectMany(all => all).Any(one => Answers(group, one)))
            .Select(group => new DraftFinding(group.Pointer, DraftFinding.PingSilent,
                Sentence.Text($"a ping to {string.Join(", ", group.Addresses)} gets no answer"), DraftEffect.Fails));

        bool Answers(DraftPing group, string text)
        {
            end.ThrowIfCancellationRequested();
            return IPAddress.TryParse(text, out var address) && ping(address, Round / group.Addresses.Count) is not null;
        }
    }
}
