using System.Globalization;
using ClusterPortal.Client.Components.Editing;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Pages;

/// <summary>One revision: its document, what it changed, and the way back to it.</summary>
public sealed partial class RevisionPage
{
    /// <summary>The tab that shows the topology in colour. The others export it.</summary>
    private const string Reading = "view";

    private static readonly IReadOnlyList<string> Formats = [Reading, "json", "yaml", "heartbeat", "ldirectord", "keepalived", "ipvsadm"];

    private RollbackDialog? _dialog;
    private IReadOnlyList<RevisionInfo> _revisions = [];
    private IReadOnlyList<TopologyChange> _changes = [];
    private IReadOnlyList<ExportedFile> _files = [];
    private PortalError? _error;
    private TopologyDraft? _document;
    private string _format = Reading;
    private long _from;
    private long _shown;

    [Parameter]
    public long Number { get; set; }

    private bool IsNewest => Number == Status!.Cluster.Revision;

    private string UndoLabel => L.Say(IsNewest ? "Rollback_Undo" : "Rollback_UndoSince");

    /// <value>The first revision is its own predecessor.</value>
    private long Previous => _revisions.Select(r => r.Number).Where(n => n < Number).DefaultIfEmpty(Number).Max();

    protected override async Task OnParametersSetAsync()
    {
        await base.OnParametersSetAsync();
        if (_shown == Number || Status is null)
            return;
        _shown = Number;
        _revisions = await Portal.Revisions(Cluster);
        _document = await Portal.Revision(Cluster, Number) is { } topology
            ? new TopologyDraft(new TopologyDocument(CanonicalJson.WriteIndented(topology), ETag: "", Number))
            : null;
        if (_document is null)
            return;
        _format = Reading;
        _from = Previous;
        _changes = await Portal.Diff(Cluster, _from, Number);
    }

    private string NameOf(string format) => format == Reading ? L.Say("Topology_View") : format;

    /// <summary>Secrets and heartbeat keys are placeholders in every form.</summary>
    private async Task ExportAsync(string format)
    {
        if (format == Reading)
        {
            _format = format;
            return;
        }

        var answer = await Portal.Export(Cluster, format, Number);
        _error = answer.Error;
        if (answer.Value is { } files)
            (_format, _files) = (format, files);
    }

    private async Task CompareAsync(ChangeEventArgs change)
    {
        _from = long.Parse((string)change.Value!, CultureInfo.InvariantCulture);
        _changes = await Portal.Diff(Cluster, _from, Number);
    }
}
