using ClusterPortal.Client.Model.Actions;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Components.Prediction;

/// <summary>The same for real: agents drop heartbeats for a time, and the report sets what happened beside what was predicted.</summary>
public sealed partial class DrillPanel
{
    private ConfirmDialog? _dialog;
    private IReadOnlyList<DrillPlan> _presets = [];
    private DrillPlan? _chosen;
    private int? _seconds = 30;

    [Parameter, EditorRequired]
    public ClusterPage Page { get; set; } = null!;

    /// <summary>Links that the person has cut on the page.</summary>
    [Parameter]
    public IReadOnlyList<LinkCut> Cuts { get; set; } = [];

    protected override async Task OnInitializedAsync() => _presets = await Page.Portal.DrillPresets(Page.Cluster);

    private void Ask(DrillPlan plan)
    {
        _chosen = plan;
        _dialog?.Show();
    }

    private string Command() =>
        _presets.Contains(_chosen) ? CliCommand.Drill(Page.Cluster, _chosen!.Name) : CliCommand.Drill(Page.Cluster, _chosen!.Steps[0]);

    private async Task<PortalError?> StartAsync() => (await Page.Portal.Drill(Page.Cluster, _chosen!)).Error;
}
