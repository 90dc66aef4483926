using ClusterPortal.Client.Layout;
using ClusterPortal.Client.Model;
using ClusterPortal.Client.Model.Recipes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Forms;
using Microsoft.JSInterop;

namespace ClusterPortal.Client.Pages;

/// <summary>Files of a predecessor in, a cluster out; every line accounted for before anything is made.</summary>
public sealed partial class Import
{
    /// <summary>Pasted text travels in one message of the page's connection; a file is streamed.</summary>
    private const int MostPasted = 150_000;

    private readonly ImportDraft _draft = new();
    private readonly List<string> _refused = [];
    private ImportReport? _report;
    private ImportForm _form = new(new ImportReport { Lines = [] });
    private ImportOutcome? _outcome;
    private PortalError? _error;
    private PortalError? _refusal;
    private InputFile? _chooser;
    private string _pasted = "";
    private Task _preview = Task.CompletedTask;
    private int _previews;
    private bool _folder;
    private bool _isCreating;
    private bool _listening;
    private int _uploads;

    [Inject]
    private IPortal Portal { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [Inject]
    private IJSRuntime Script { get; set; } = null!;

    private bool IsBusy => _isCreating || _uploads > 0 || !_preview.IsCompleted;

    /// <summary>A file chosen before the browser's side of the chooser listens is lost: it opens once a call has been there and back.</summary>
    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (!firstRender)
            return;
        await Script.InvokeVoidAsync("clusterPortal.answer");
        _listening = true;
        StateHasChanged();
    }

    /// <summary>The files arrive one by one, and a preview has to wait for the last.</summary>
    private async Task TakeAsync(InputFileChangeEventArgs change)
    {
        _uploads++;
        try
        {
            await UploadAsync(change);
        }
        finally
        {
            _uploads--;
        }
    }

    private async Task UploadAsync(InputFileChangeEventArgs change)
    {
        _refused.Clear();
        if (change.FileCount + _draft.Files.Count > ImportDraft.MaxFiles)
        {
            _refused.Add(L.Say("Import_TooMany", ("n", ImportDraft.MaxFiles)));
            return;
        }

        // Blazor knows only a file's name, and includes are found by its path in the folder.
        var chosen = _folder ? await Script.InvokeAsync<string[]?>("clusterPortal.paths", _chooser!.Element) : null;
        var paths = _draft.InOwnFolder(chosen ?? []);
        foreach (var (i, file) in change.GetMultipleFiles(ImportDraft.MaxFiles).Index())
        {
            if (file.Size > ImportDraft.MaxBytes || !_draft.HasRoom(file.Size))
            {
                _refused.Add(L.Say("Import_TooLarge", ("file", file.Name), ("n", Ages.Count(ImportDraft.MaxBytes))));
                continue;
            }

            try
            {
                await using var stream = file.OpenReadStream(ImportDraft.MaxBytes);
                using var content = new MemoryStream();
                await stream.CopyToAsync(content);
                _draft.Add(paths.ElementAtOrDefault(i) ?? file.Name, content.ToArray());
            }
            catch (Exception e) when (e is IOException or JSException) // moved or deleted since it was chosen
            {
                _refused.Add(L.Say("Import_Unreadable", ("file", file.Name)));
            }
        }

        await AgainAsync();
    }

    private Task PasteAsync()
    {
        if (string.IsNullOrWhiteSpace(_pasted))
            return Task.CompletedTask;
        _draft.Paste(_pasted);
        _pasted = "";
        return AgainAsync();
    }

    private string AnswerTo(string key) => _draft.Answers.TryGetValue(key, out var answer) ? answer : "";

    private void Note(string key, string? answer) => _draft.Answers[key] = answer ?? "";

    private Task AnswerAsync(string key, string? answer)
    {
        Note(key, answer);
        return AgainAsync();
    }

    private Task RemoveAsync(string name)
    {
        _draft.Remove(name);
        if (_draft.Files.Count > 0)
            return AgainAsync();
        _report = null;
        return Task.CompletedTask;
    }

    private Task ChooseTimingAsync(string timing)
    {
        _draft.Timing = timing;
        return AgainAsync();
    }

    private Task VoteAsync(VoterChoice voter, ChangeEventArgs change)
    {
        voter.Votes = change.Value is true;
        return AgainAsync();
    }

    /// <summary>A corrected name clears its error. Other typing does not import the files again at each key.</summary>
    private Task RenamedAsync() => _form.Document.At("/name").Count > 0 ? AgainAsync() : Task.CompletedTask;

    private Task AcceptAsync(ChangeEventArgs change)
    {
        _draft.AcceptSplitRisk = change.Value is true;
        return AgainAsync();
    }

    /// <summary>A choice shows its consequence at once; before the first preview there is nothing to show.</summary>
    private Task AgainAsync() => _report is null ? Task.CompletedTask : PreviewAsync();

    private Task PreviewAsync() => _preview = ShowReportAsync();

    private async Task ShowReportAsync()
    {
        var number = ++_previews;
        var answer = await Portal.PreviewImport(_draft.Request());
        if (number != _previews)
            return; // a preview with newer answers has overtaken it
        _refusal = null;
        _error = answer.Error;
        if (answer.Value is not { } report)
            return;
        _report = report;
        _form = new(report);
        if (_draft.Propose(report.PossibleVoters))
            await ShowReportAsync();
    }

    /// <summary>Leaving a field starts a preview. If that disabled the button, the click that left the field would be lost.</summary>
    private async Task CreateAsync()
    {
        _isCreating = true;
        while (!_preview.IsCompleted)
            await _preview;
        if (_form.IsReady)
            await ImportAsync();
        _isCreating = false;
    }

    private async Task ImportAsync()
    {
        var answer = await Portal.Import(_draft.Request());
        _refusal = answer.Error;
        if (answer.Value is { } created)
            Navigation.NavigateTo(Place.To(created.Name, "map"));
    }
}
