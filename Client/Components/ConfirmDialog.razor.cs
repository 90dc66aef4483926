using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;

namespace ClusterPortal.Client.Components;

/// <summary>Says what an action will do, in figures of now, before it is done. An action that fails keeps it open and says why.</summary>
public sealed partial class ConfirmDialog
{
    private readonly string _id = "dialog-" + Guid.NewGuid().ToString("N");
    private ElementReference _dialog;
    private PortalError? _error;
    private bool _shown;
    private bool _busy;
    private bool _opening;
    private string _typed = "";

    [Parameter, EditorRequired]
    public string Title { get; set; } = "";

    /// <summary>What the button says.</summary>
    [Parameter, EditorRequired]
    public string Verb { get; set; } = "";

    /// <summary>Does it, and answers what went wrong.</summary>
    [Parameter, EditorRequired]
    public Func<Task<PortalError?>> Action { get; set; } = null!;

    /// <summary>What has to be typed first, for what cannot be taken back; null: nothing.</summary>
    [Parameter]
    public string? Typed { get; set; }

    /// <summary>The content needs something first, such as a plan or a consent.</summary>
    [Parameter]
    public bool Blocked { get; set; }

    /// <summary>Says what is needed, in place of the general sentence.</summary>
    [Parameter]
    public string? BlockedWhy { get; set; }

    /// <summary>The equivalent command line. It is asked for only while the dialog is open.</summary>
    [Parameter]
    public Func<string?>? Command { get; set; }

    [Parameter]
    public bool Wide { get; set; }

    [Parameter]
    public RenderFragment? ChildContent { get; set; }

    [Inject]
    private IJSRuntime Script { get; set; } = null!;

    /// <summary>Why the button is disabled; empty if it is not.</summary>
    private string Obstacle
    {
        get
        {
            if (_busy)
                return L.Say("Task_Applying");
            if (Blocked)
                return string.IsNullOrEmpty(BlockedWhy) ? L.Say("Confirm_Blocked") : BlockedWhy;
            return Typed is not null && _typed.Trim() != Typed ? L.Say("Confirm_TypeFirst") : "";
        }
    }

    public void Show()
    {
        (_shown, _opening, _error, _typed) = (true, true, null, "");
        StateHasChanged();
    }

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (!_opening)
            return;
        _opening = false;
        await Script.InvokeVoidAsync("clusterPortal.open", _dialog);
    }

    private async Task ConfirmAsync()
    {
        _busy = true;
        try
        {
            _error = await Action();
        }
        finally
        {
            _busy = false;
        }

        if (_error is null)
            await CloseAsync();
    }

    private async Task CloseAsync()
    {
        _shown = false;
        await Script.InvokeVoidAsync("clusterPortal.close", _dialog);
    }
}
