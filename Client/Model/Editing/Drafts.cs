using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.JSInterop;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>
/// A user's unsaved topologies, one for each cluster, shared by all pages that edit. The browser tab keeps a copy without secrets
/// under the user's name, so that a draft survives a reload and a restart of the portal.
/// </summary>
public sealed class Drafts(IPortal portal, IJSRuntime script)
{
    private readonly Dictionary<string, TopologyDraft> _open = new(StringComparer.Ordinal);

    /// <param name="restore">False while a page is prerendered, when there is no browser to ask, and for a user who may not edit.</param>
    public async Task<TopologyDraft> OpenAsync(string cluster, bool restore)
    {
        if (_open.TryGetValue(cluster, out var open))
            return open;
        var newest = await portal.Topology(cluster);
        if (!restore || await KeptAsync(cluster) is not { Text: not null } kept)
            return _open[cluster] = new TopologyDraft(newest);
        var draft = _open[cluster] = await RestoredAsync(cluster, kept, newest);
        draft.MissingSecrets = kept.Secrets ?? [];
        if (!draft.Dirty)
            await KeepAsync(cluster);
        return draft;
    }

    /// <summary>
    /// Updates the browser's copy; a draft without changes is forgotten. While the text is no topology, its secrets cannot be found,
    /// so the previous copy stays.
    /// </summary>
    public async Task KeepAsync(string cluster)
    {
        if (!_open.TryGetValue(cluster, out var draft) || await KeyAsync(cluster) is not { } key)
            return;
        if (!draft.Dirty)
        {
            await script.InvokeVoidAsync("clusterPortal.keep", key, null);
        }
        else if (DraftSecrets.Remove(draft.Text, draft.Base.Json) is var (text, places))
        {
            draft.MissingSecrets = [.. draft.MissingSecrets.Except(places, StringComparer.Ordinal)];
            var kept = new Kept(draft.Base.Revision, draft.Base.ETag, text, [.. draft.MissingSecrets, .. places]);
            await script.InvokeVoidAsync("clusterPortal.keep", key, JsonSerializer.Serialize(kept));
        }
    }

    private async Task<Kept?> KeptAsync(string cluster)
    {
        try
        {
            return await KeyAsync(cluster) is { } key && await script.InvokeAsync<string?>("clusterPortal.kept", key) is [_, ..] text
                ? JsonSerializer.Deserialize<Kept>(text)
                : null;
        }
        catch (JsonException)
        {
            return null; // the tab has outlived an upgrade that changed the form
        }
    }

    /// <summary>On top of the revision it was made from; what was saved since is a conflict like any other.</summary>
    private async Task<TopologyDraft> RestoredAsync(string cluster, Kept kept, TopologyDocument newest)
    {
        if (kept.ETag == newest.ETag)
            return new TopologyDraft(newest) { Text = kept.Text };
        if (await portal.Revision(cluster, kept.Revision) is not { } start)
            return new TopologyDraft(newest) { Text = kept.Text };
        var draft = new TopologyDraft(new TopologyDocument(CanonicalJson.WriteIndented(start), kept.ETag, kept.Revision)) { Text = kept.Text };
        draft.Newer(newest);
        return draft;
    }

    /// <summary>Null: nobody is signed in. A cluster's name has no colon, so no two users share a key.</summary>
    private async Task<string?> KeyAsync(string cluster) => await portal.WhoAmI() is { } user ? $"draft:{cluster}:{user.Name}" : null;

    /// <param name="Secrets">The places of the secrets that were typed and are not in the text.</param>
    private sealed record Kept(long Revision, string ETag, string Text, IReadOnlyList<string>? Secrets);
}
