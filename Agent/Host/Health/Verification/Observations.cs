using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>Turns the results into the report's entries. It groups the VIPs anew only when a result has changed.</summary>
internal sealed class Observations(TimeProvider time)
{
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
            Add(vip, vip.Neighbour, service: null);
            Add(vip, vip.Echo, service: null);
            foreach (var check in vip.Checks)
                Add(vip, check.Record, check.Service);
        }

        var (wall, hasChanged) = (time.GetUtcNow(), !_next.SequenceEqual(_shown));
        if (hasChanged)
        {
            (_shown, _next) = (_next, _shown);
            _groups = [.. _shown.GroupBy(row => row.Result).Select(alike => (Entry(alike), alike.Select(row => row.Record).ToList()))];
        }

        Entries = _groups.ConvertAll(one => one.Entry with { AnsweredAt = wall - (now - one.Records.Min(record => record.AnsweredAt)) });
        return hasChanged;

        VipObservation Entry(IGrouping<Result, Row> alike) => new(alike.Key.Group, alike.Key.Test, alike.Key.State)
        {
            Addresses = [.. alike.Select(row => row.Address)],
            Service = alike.Key.Service,
            Worked = alike.Key.Worked,
            LinkSilent = alike.Key.LinkSilent,
            Lossy = alike.Key.Lossy,
            OnLink = alike.Key.OnLink,
            Since = wall - (now - alike.Max(row => row.Record.Since)),
            Detail = Sentence.TextOrNull(alike.Key.Detail),
        };
    }

    private void Add(TestedVip vip, TestRecord record, string? service)
    {
        if (record.State is not { } state)
            return;
        var isSilent = vip.Link is { } link && state switch
        {
            ObservationState.Local => link.IsSilentForOwner,
            ObservationState.Failed => link.IsSilentSince(record.Since!.Value),
            _ => false,
        };
        _next.Add(new(vip.Text, record,
            new(vip.Group, service, record.Test, state, record.Worked, isSilent, record.OnLink, record.IsLossy, record.Detail)));
    }

    private readonly record struct Row(string Address, TestRecord Record, Result Result);

    private readonly record struct Result(
        string Group, string? Service, ClientTest Test, ObservationState State, bool Worked, bool LinkSilent, bool OnLink,
        bool Lossy, Sentence? Detail);
}
