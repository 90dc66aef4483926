using ClusterPortal.Shared.Contracts;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status;

/// <summary>Corrects what the tests show about a VIP by what its owners see of the clients' own connections.</summary>
internal sealed class OwnerTraffic(ClusterView view, IReadOnlyList<(NodeReport Owner, TrafficReport Port)> seen)
{
    /// <summary>Clients get what the test does not. A proxy without servers completes connections too, but sends only an error.</summary>
    /// <param name="isGuess">The clients may use another port than the test.</param>
    public bool Contradicts(VipObservation failure, bool isGuess = false) =>
        failure.Test != ClientTest.Check || failure.Failure.MayBeFirewall()
        ? At(isGuess ? null : failure.Port).Any(one => one.Port is { Completes: true, Stalls: false })
        : At(failure.Port).Any(one => one.Port is { Delivers: true, Stalls: false });

    /// <summary>The status as the clients' connections alone show it.</summary>
    public ServedStatus Served(ServedStatus status, Sentence message) => status with
    {
        State = ServedState.Served,
        Evidence = ServedEvidence.Traffic,
        At = seen.Max(one => view.OnPortalClock(one.Owner, one.Owner.At)),
        Message = Sentence.Text(message),
    };

    /// <param name="port">Null: any.</param>
    public ServedStatus Correct(ServedStatus tested, int? port)
    {
        if (seen.Count == 0 || tested.State == ServedState.NotServed)
            return tested;
        var completing = Owners(port, one => one.Completes);
        if (Owners(port: null, one => one.LostRoute is not null) is [_, ..] cutOff)
        {
            return Failing(seen.Any(one => one.Port.Completes) ? ServedState.Unverified : ServedState.NotServed, cutOff,
                $"{Some(cutOff)} has no route to the clients.");
        }

        if (Owners(port, one => one.Stalls) is [_, ..] stalling)
        {
            var stalls = (Sentence)$"Many connections of clients stall, as seen by {Some(stalling)}.";
            return completing.Count == 0 ? Failing(ServedState.Unverified, stalling, stalls)
                : Served(tested with { LossyFor = stalling, FailsFor = [], IsOwnersWord = true }, stalls);
        }

        return tested is { State: ServedState.Unverified, FailsFor.Count: 0 } && completing.Count > 0
            ? Served(tested with { AnsweredFor = completing }, $"Clients complete connections, as seen by {Some(completing)}.")
            : tested;

        ServedStatus Failing(ServedState state, List<string> owners, Sentence why) => tested with
        {
            State = state,
            Evidence = null,
            FailsFor = owners,
            LacksOnlyPing = false,
            LossyFor = [],
            Since = null,
            IsOwnersWord = true,
            Message = Sentence.Text(why),
        };
    }

    private IEnumerable<(NodeReport Owner, TrafficReport Port)> At(int? port) => seen.Where(one => port is null || one.Port.Port == port);

    private List<string> Owners(int? port, Func<TrafficReport, bool> shows) =>
        [.. At(port).Where(one => shows(one.Port)).Select(one => one.Owner.Node).Distinct(StringComparer.Ordinal)];
}
