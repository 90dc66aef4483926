namespace ClusterPortal.Server.Data;

internal static class TextLimit
{
    /// <summary>The start of a text. Half a surrogate pair has no UTF-8 form, so the database could not store it.</summary>
    public static string Cut(string text, int longest)
    {
        if (text.Length <= longest)
            return text;
        var splitsPair = char.IsHighSurrogate(text[longest - 1]);
        return text[..(splitsPair ? longest - 1 : longest)];
    }
}
