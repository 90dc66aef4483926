namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>A word of crm's syntax, without its quotes and escapes.</summary>
internal readonly record struct CrmWord(string Text, Place Place)
{
    /// <value>Of <c>name=value</c> the name; otherwise empty.</value>
    public string Key => Text.IndexOf('=', StringComparison.Ordinal) is > 0 and var at ? Text[..at] : "";

    public string Value => Text[(Text.IndexOf('=', StringComparison.Ordinal) + 1)..];

    /// <summary>Keywords are not case-sensitive.</summary>
    public bool Is(params ReadOnlySpan<string> keywords)
    {
        foreach (var keyword in keywords)
        {
            if (string.Equals(Text, keyword, StringComparison.OrdinalIgnoreCase))
                return true;
        }

        return false;
    }
}
