using ClusterPortal.Client.Model;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Components;

/// <summary>
/// Tells an open dialog that a possible cause of its refusal has ended. A plan makes the nodes run checks, so it is not simply polled.
/// </summary>
public sealed class RefusalWatch : LiveComponentBase, IDisposable
{
    private HashSet<string> _causes = [with(StringComparer.Ordinal)];
    private IDisposable? _beat;

    [Parameter, EditorRequired]
    public bool IsRefused { get; set; }

    /// <summary>An answer is on its way, and may name a cause that ends meanwhile.</summary>
    [Parameter, EditorRequired]
    public bool IsAsking { get; set; }

    /// <summary>For a refusal that is only hidden and not asked for again, which an unrelated change must not do.</summary>
    [Parameter]
    public bool OnlyOperations { get; set; }

    [Parameter, EditorRequired]
    public EventCallback CauseEnded { get; set; }

    [CascadingParameter]
    private ClusterPage? Page { get; set; }

    [Inject]
    private Pulse Pulse { get; set; } = null!;

    public void Dispose()
    {
        _beat?.Dispose();
        IsRefused = false; // a last look may be queued
    }

    protected override void OnInitialized() => _beat = Pulse.Every(() => _ = InCircuitAsync(LookAsync));

    protected override void OnParametersSet() => _causes.UnionWith(PossibleCauses());

    private async Task LookAsync()
    {
        if (IsAsking)
            return;
        var earlier = _causes;
        _causes = PossibleCauses().ToHashSet(StringComparer.Ordinal);
        if (!IsRefused || earlier.IsSubsetOf(_causes))
            return;
        try
        {
            await CauseEnded.InvokeAsync();
        }
        catch (Exception e)
        {
            await DispatchExceptionAsync(e); // as if a click had caused it
        }
    }

    private IEnumerable<string> PossibleCauses()
    {
        if (Page?.Status is not { } status)
            return [];
        var operations = status.Operations.Where(one => one.EndedAt is null).Select(one => one.Id.ToString());
        if (OnlyOperations)
            return operations;
        var nodes = Page.View.Reports.Select(report => $"{report.Node} {report.AgentVersion} {report.RevisionHash}");
        return operations.Concat(nodes).Concat(Page.View.Problems.Select(problem => problem.Key));
    }
}
