using System.Globalization;
using ClusterPortal.Client.Components.Editing;
using ClusterPortal.Client.Model.Editing.Forms;
using ClusterPortal.Client.Model.History;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Components.History;

/// <summary>Availability and incidents for the range and the filters that the user chooses.</summary>
public sealed partial class IncidentHistory
{
    private static readonly int[] Thresholds = [1_000, 10_000, 60_000];

    private readonly HistoryFeed _feed = new();
    private RollbackDialog? _rollback;
    private RangeChoice _choice = RangeChoice.Month;

    // A date field is empty while it is half typed. Without null, Blazor would overwrite it with the year 1.
    private DateOnly? _first;
    private DateOnly? _last;

    private string _subject = "";
    private IncidentKind _kind;
    private int _shortestMs = Thresholds[0];
    private int _skip;

    [Parameter, EditorRequired]
    public ClusterPage Page { get; set; } = null!;

    /// <summary>The group or service that the filter begins with; empty for all.</summary>
    [Parameter]
    public string Subject { get; set; } = "";

    [CascadingParameter]
    private DisplayZone Zone { get; set; } = DisplayZone.Utc;

    private HistoryRange Range => new(_choice, Zone) { First = _first ?? DateOnly.MinValue, Last = _last ?? DateOnly.MinValue };

    private IncidentFilter Filter => new() { Subject = _subject, At = Page.Past, Kind = _kind, ShortestMs = _shortestMs, Skip = _skip };

    private string Oldest => Range.OldestDay(Page.Now).ToString("O", CultureInfo.InvariantCulture);

    private string Today => Range.Today(Page.Now).ToString("O", CultureInfo.InvariantCulture);

    /// <summary>A link may name a service that has been removed since.</summary>
    private IEnumerable<string> SubjectNames => Page.Status!.Topology.VirtualServices.Select(service => service.Name)
        .Concat(Page.Status.Topology.Groups.Select(group => group.Name)).Append(_subject).Except([""], StringComparer.Ordinal);

    protected override void OnInitialized() => _subject = Subject;

    protected override Task OnParametersSetAsync()
    {
        // The browser's time zone arrives after the first render, so the proposed dates follow it until they are used.
        if (_choice != RangeChoice.Dates)
        {
            _last = Range.Today(Page.Now);
            _first = _last.Value.AddDays(-6);
        }

        return RendererInfo.IsInteractive ? ReadAsync() : Task.CompletedTask;
    }

    private static Task<Answer<string>> AvailabilityCsvAsync(HistoryReport report) =>
        Task.FromResult(Answers.Ok(HistoryExport.Availability(report)));

    private async Task<Answer<string>> IncidentCsvAsync(HistoryReport report)
    {
        var answer = await Page.Portal.FindIncidents(Page.Cluster, Filter with { Skip = 0, Take = HistoryExport.MostRows }, report.Whole);
        return answer.As(found => HistoryExport.Incidents(found.Rows, L, Zone));
    }

    private string FileName(string content, HistoryReport report)
    {
        var first = Zone.Format(report.Periods[0].From, "yyyyMMdd");
        var last = Zone.Format(report.Whole.To.AddTicks(-1), "yyyyMMdd");
        return $"{Page.Cluster}-{content}-{first}-{last}.csv";
    }

    private string RangeName(RangeChoice choice) => L.Word("Incidents_Range", choice.ToString());

    private string KindName(IncidentKind kind) => L.Word("Incidents_Kind", kind.ToString());

    private Task ReadAsync() =>
        Range.IsValid(Page.Now) ? _feed.FollowAsync(Page.Portal, Page.View, Range, Filter, Page.Now) : Task.CompletedTask;

    private Task FilterAsync()
    {
        _skip = 0;
        return ReadAsync();
    }

    private Task ShowBriefAsync()
    {
        _shortestMs = 0;
        return FilterAsync();
    }

    private Task TurnAsync(int pages)
    {
        _skip = Math.Max(0, _skip + (pages * IncidentFilter.PageSize));
        return ReadAsync();
    }

    /// <summary>After a restore the numbers of the revisions have gaps, so the predecessor is looked up.</summary>
    private async Task UndoAsync(long revision)
    {
        var revisions = await Page.Portal.Revisions(Page.Cluster);
        var earlier = revisions.Select(one => one.Number).Where(number => number < revision);
        var predecessor = earlier.DefaultIfEmpty(revision - 1).Max();
        if (revision == Page.Status!.Cluster.Revision)
            await _rollback!.ShowAsync(predecessor);
        else
            await UndoAloneAsync(revision, predecessor);
    }

    private async Task UndoAloneAsync(long revision, long predecessor)
    {
        var undone = await Page.Portal.Revision(Page.Cluster, revision);
        var before = await Page.Portal.Revision(Page.Cluster, predecessor);
        await Page.Parts!.OpenAsync(_ => undone is null || before is null ? new GoneForm(L) : new UndoForm(L, revision, undone, before));
    }
}
