namespace ClusterPortal.Client.Model.Editing.Forms;

/// <param name="Value">As the topology spells it.</param>
/// <param name="Text">In the user's words.</param>
public sealed record Choice(string Value, string Text);
