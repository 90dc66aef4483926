using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Text;
using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;

namespace ClusterPortal.Client.Components.Editing;

/// <summary>The draft in CodeMirror. The browser edits the text; parsing, checking and completion happen here.</summary>
public sealed partial class YamlEditor : IAsyncDisposable
{
    private ElementReference _element;
    private DotNetObjectReference<YamlEditor>? _self;
    private Task<IJSObjectReference>? _editor;

    /// <summary>What the browser has. Only another text is sent to it, so that typing is never overwritten by its own echo.</summary>
    private string? _shown;

    private YamlDocument? _marked;

    [Parameter, EditorRequired]
    public TopologyDraft Draft { get; set; } = null!;

    [Parameter]
    public bool ReadOnly { get; set; }

    /// <summary>Where the editor opens, such as <c>nodes/web1</c>.</summary>
    [Parameter]
    public string Part { get; set; } = "";

    [Parameter]
    public EventCallback Typed { get; set; }

    [Inject]
    private IJSRuntime Script { get; set; } = null!;

    [JSInvokable]
    public Task TypeAsync(string text)
    {
        if (ReadOnly)
            return Task.CompletedTask;
        (_shown, Draft.Yaml) = (text, YamlDocument.Read(text));
        return Typed.InvokeAsync();
    }

    [JSInvokable]
    public IReadOnlyList<Completion> Complete(int offset) =>
        [.. YamlCompletion.At(Draft.Yaml.Text, offset).Select(one => one with { Info = one.Info is null ? null : T[one.Info].Value })];

    public async ValueTask DisposeAsync()
    {
        _self?.Dispose();
        try
        {
            if (_editor is { IsCompletedSuccessfully: true } && await _editor is var editor)
            {
                await editor.InvokeVoidAsync("destroy");
                await editor.DisposeAsync();
            }
        }
        catch (JSDisconnectedException)
        {
            // The browser has gone, and the editor with it.
        }
    }

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        try
        {
            var editor = await (_editor ??= CreateAsync());
            var document = Draft.Yaml;
            if (ReferenceEquals(document, _marked))
                return;
            var text = document.Text == _shown ? null : document.Text;
            (_shown, _marked) = (document.Text, document);
            await editor.InvokeVoidAsync("show", text, document.Problems.Select(p => new
            {
                p.Line,
                p.Problem.Severity,
                Message = (p.Problem.Said is { } said ? Phrasebook.Find(said.ToKeyed()) : null) ?? p.Problem.Message,
            }));
        }
        catch (Exception e) when (e is JSDisconnectedException or ObjectDisposedException)
        {
            // The page was left before the editor was there.
        }
    }

    private async Task<IJSObjectReference> CreateAsync()
    {
        await using var module = await Script.InvokeAsync<IJSObjectReference>("import", "./_content/ClusterPortal.Client/editor.js");
        var line = Part.Length > 0 ? Draft.Yaml.LineOf(Part) : 1;
        var options = new { ReadOnly, FirstLine = line, Label = L.Say("Topology_Editor"), Longest = DocumentEditor.MaxTyped };
        return await module.InvokeAsync<IJSObjectReference>("create", _element, _self = DotNetObjectReference.Create(this), options);
    }
}
