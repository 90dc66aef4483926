using ClusterPortal.Client.Components.Editing;
using ClusterPortal.Client.Components.Operations;
using ClusterPortal.Client.Layout;
using ClusterPortal.Client.Model;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Components;

/// <summary>
/// A page of one cluster. It follows the cluster's snapshots; when none comes it draws itself once a second, so that ages grow. With
/// <c>?at=</c> in its address it shows a moment of the past, which stands still and takes no commands.
/// </summary>
public abstract class ClusterPage : LiveComponentBase, IDisposable
{
    /// <summary>Snapshots come about once a second and ages grow with each; only when none has come for so long does the page draw itself.</summary>
    private static readonly TimeSpan Silence = 2 * Pulse.Period;

    private readonly Watch<ClusterStatus> _watch = new();
    private IDisposable? _beat;
    private DateTimeOffset _drawn;
    private (string Cluster, DateTimeOffset? Past)? _watched;
    private (Guid? Before, Task<IReadOnlyList<ClusterOperation>> Reading)? _olderOperations;

    [Parameter]
    public string Cluster { get; set; } = "";

    [SupplyParameterFromQuery(Name = Moment.Parameter)]
    public string? At { get; set; }

    /// <summary>The newest snapshot, or that of the past; null until it is there, and when there is none.</summary>
    public ClusterStatus? Status { get; private set; }

    /// <summary>What the snapshot means now. Only while there is one.</summary>
    public ClusterView View => ClusterView.Of(Status!, Now);

    /// <summary>Only while there is a snapshot.</summary>
    public ServerNames ServerNames => ServerNames.Of(Status!.Topology);

    /// <summary>The moment that is looked at; null: now.</summary>
    public DateTimeOffset? Past { get; private set; }

    /// <summary>What the page asked for itself could not be had, because of the portal's trouble.</summary>
    public bool Unavailable { get; private set; }

    /// <summary>Ages are counted up to here.</summary>
    public DateTimeOffset Now => Past is null ? Pulse.Now : Status?.At ?? Past.Value;

    /// <summary>The person acts on clusters, and this is the present.</summary>
    public bool MayOperate => Past is null && Person?.Allows(Cluster, Roles.Operator) == true;

    /// <summary>The person changes topologies, and this is the present.</summary>
    public bool MayEdit => Past is null && Person?.Allows(Cluster, Roles.Admin) == true;

    /// <summary>The present state comes from memory, so the first drawing of a page does not wait for the database.</summary>
    public bool MayReadHistory => RendererInfo.IsInteractive && Status?.PortalTrouble != Codes.DatabaseAway;

    /// <summary>A page is drawn twice, before and after it becomes interactive. The YAML of a long topology is made only once.</summary>
    protected bool MayShow(TopologyDraft draft) => RendererInfo.IsInteractive || draft.Text.Length <= DocumentEditor.MaxTyped;

    [Inject]
    public IPortal Portal { get; set; } = null!;

    /// <summary>Asks, where it has to be asked, and begins an action. Set by the page's frame.</summary>
    internal ActionDialog? Actions { get; set; }

    /// <summary>The same for changes to a part of the topology.</summary>
    internal PartDialog? Parts { get; set; }

    private Rights? Person { get; set; }

    [Inject]
    private Pulse Pulse { get; set; } = null!;

    /// <summary>The address of another page of this cluster, at the same moment.</summary>
    public string To(string section) => Moment.In(Place.To(Cluster, section), Past);

    /// <summary>The address of the map as it was at a moment.</summary>
    public string MapAt(DateTimeOffset at) => Moment.In(Place.To(Cluster, "map"), at);

    /// <summary>Those that the snapshot may lack. All parts of the page share one reading, until another one drops out.</summary>
    internal Task<IReadOnlyList<ClusterOperation>> OlderOperationsAsync()
    {
        var oldest = Status!.Operations is [.., var last] ? last.Id : (Guid?)null;
        if (_olderOperations is not { } known || known.Before != oldest)
            _olderOperations = (oldest, Portal.Operations(Cluster));
        return _olderOperations.Value.Reading;
    }

    public void Dispose()
    {
        Dispose(disposing: true);
        GC.SuppressFinalize(this);
    }

    protected virtual void Dispose(bool disposing)
    {
        if (!disposing)
            return;
        _watch.Dispose();
        _beat?.Dispose();
    }

    protected override async Task OnParametersSetAsync()
    {
        _beat ??= Pulse.Every(() => _ = Pulse.Now - _drawn < Silence ? Task.CompletedTask : RefreshAsync());
        Past = Moment.Read(At);
        if (_watched == (Cluster, Past))
            return;
        _watched = (Cluster, Past);
        (Status, Unavailable) = (null, false);
        _watch.Stop();
        Person ??= (await Portal.WhoAmI())?.ToRights();
        if (Past is { } past)
            Status = await Portal.StatusAt(Cluster, past);
        else if (Portal.WatchCluster(Cluster) is { } feed)
        {
            Status = feed.Now;
            _watch.Start(feed, Take);
        }

        if (Status is null)
            return;
        try
        {
            await OnClusterAsync();
        }
        catch (Exception) when (Status.PortalTrouble is not null)
        {
            Unavailable = true; // the frame says what is the matter with the portal
        }
    }

    /// <summary>Another cluster or moment is shown: what a page asks for itself, it asks for here.</summary>
    protected virtual Task OnClusterAsync() => Task.CompletedTask;

    private Task Take(ClusterStatus status)
    {
        if (ReferenceEquals(status, Status) || status.Version < Status?.Version)
            return Task.CompletedTask; // drawn already
        (Status, _drawn) = (status, Pulse.Now);
        return RefreshAsync();
    }
}
