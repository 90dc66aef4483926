using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Components;

/// <summary>A page that edits the person's draft of the topology. In the past it shows what was declared then.</summary>
public abstract class DraftPage : ClusterPage
{
    private string? _seen;

    /// <summary>Null until it is there.</summary>
    public TopologyDraft? Draft { get; private set; }

    [Inject]
    private Drafts Drafts { get; set; } = null!;

    /// <summary>The draft has another text: the browser keeps it too.</summary>
    public async Task EditedAsync()
    {
        await Drafts.KeepAsync(Cluster);
        await RefreshAsync();
    }

    protected override async Task OnClusterAsync() => Draft = Past is null
        ? await Drafts.OpenAsync(Cluster, RendererInfo.IsInteractive && MayEdit)
        : new TopologyDraft(new TopologyDocument(CanonicalJson.WriteIndented(Status!.Topology), Status.Cluster.ETag, Status.Cluster.Revision));

    // Someone else's revision shows without a reload, and never over what is being typed.
    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (Draft is null || Past is not null || Status is null || Status.Cluster.ETag == _seen)
            return;
        _seen = Status.Cluster.ETag;
        if (_seen == Draft.Base.ETag)
            return;
        Draft.Newer(await Portal.Topology(Cluster));
        StateHasChanged();
    }
}
