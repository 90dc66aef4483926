namespace ClusterPortal.Client.Shell.Edits;

/// <summary>The cluster that an edit changes, through a portal or through this node.</summary>
internal interface IEditTarget
{
    /// <summary>The newest topology, with *** for its secrets. It fails if no change could be made here.</summary>
    Task<Draft> DraftAsync();

    /// <summary>Edits the topology that is the newest then, plans the result, gets consent and rolls it out.</summary>
    Task EditAsync(Action<Draft> edit);
}
