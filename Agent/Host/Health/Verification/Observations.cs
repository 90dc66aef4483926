using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>Turns the results into the report's entries. It groups the VIPs anew only when a result has changed.</summary>
internal sealed class Observations(TimeProvider time)
{
    private static readonly Sentence Dismissed = $"an operator has dismissed the failure of its test";

    private List<Row> _shown = [];
    private List<Row> _next = [];
    private List<(VipObservation Entry, List<TestRecord> Records)> _groups = [];

    public IReadOnlyList<VipObservation> Entries { get; private set; } = [];

    /// <summary>True: more than the time of the last answer has changed.</summary>
    public bool Update(IReadOnlyList<TestedVip> vips, Instant now)
    {
        _next.Clear();
        foreach (var vip in vips)
        {
            Add(vip, vip.Neighbour, check: null);
            Add(vip, vip.Echo, check: null);
            foreach (var check in vip.Checks.Where(check => check.Wakes is null))
                Add(vip, check.Record, check);
        }

        var (wall, hasChanged) = (time.GetUtcNow(), !_next.SequenceEqual(_shown));
        if (hasChanged)
        {
            (_shown, _next) = (_next, _shown);
            _groups = [.. _shown.GroupBy(row => row.Result).Select(alike => (Entry(alike), alike.Select(row => row.Record).ToList()))];
        }

        Entries = _groups.ConvertAll(one => one.Entry with { AnsweredAt = wall - (now - one.Records.Min(record => record.AnsweredAt)) });
        return hasChanged;

        VipObservation Entry(IGrouping<Result, Row> alike) => alike.Key.Entry with
        {
            Addresses = [.. alike.Select(row => row.Address)],
            Since = wall - (now - alike.Max(row => row.Record.Since)),
            Detail = Sentence.TextOrNull(alike.Key.Detail),
        };
    }

    private void Add(TestedVip vip, TestRecord record, RunningCheck? check)
    {
        if (record.State is not { } state)
            return;
        var detail = record.Detail;
        if (record is { IsDismissed: true, MayBeBlocked: true })
            (state, detail) = (ObservationState.Unable, Dismissed);
        var isSilent = vip.Link is { } link && state switch
        {
            ObservationState.Local => link.IsSilentForOwner,
            ObservationState.Failed => link.IsSilentSince(record.Since!.Value),
            _ => false,
        };
        _next.Add(new(vip.Text, record, new(detail, new(vip.Group, record.Test, state)
        {
            Service = check?.Service,
            Port = check?.Target is { Protocol: IpvsProtocol.Tcp, Server.Port: > 0 and var port } ? port : null,
            Shows = state == ObservationState.Answered ? record.Last?.Shows : null,
            Failure = state == ObservationState.Failed ? record.Last?.Failure : null,
            Rejected = state == ObservationState.Failed && record.Last is { IsRejected: true } ? true : null,
            Owner = state == ObservationState.Failed ? vip.Owner : null,
            Worked = check?.Doubt is not null || (record.Worked && !(record == vip.Echo && vip.IsPingUnproven)),
            LinkSilent = isSilent,
            CertificateBegins = record.Last?.Certificate?.Begins,
            CertificateEnds = record.Last?.Certificate?.Ends,

            // Many firewalls limit the rate of ping. A bad cable loses ARP too.
            Lossy = record == vip.Echo && vip.Neighbour.State is not null
                ? vip.Neighbour.IsLossy : record.IsLossy || vip.Neighbour.IsLossy,
            OnLink = record.OnLink,
        })));
    }

    private readonly record struct Row(string Address, TestRecord Record, Result Result);

    /// <param name="Entry">Without addresses, times and text.</param>
    private readonly record struct Result(Sentence? Detail, VipObservation Entry);
}
