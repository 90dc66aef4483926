using System.Globalization;

namespace ClusterPortal.Client.Model.Editing;

public static class FieldText
{
    /// <summary>Reads <c>address/prefix</c>. Anything else stays in the address, where validation reports it.</summary>
    public static (string Address, int? PrefixLength) SplitPrefix(string text) =>
        text.Split('/') is [var address, var bits] && int.TryParse(bits, NumberStyles.None, CultureInfo.InvariantCulture, out var length)
            ? (address, length)
            : (text, null);
}
