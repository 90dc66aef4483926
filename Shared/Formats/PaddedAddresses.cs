using System.Text.RegularExpressions;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats;

/// <summary>After the readers: no line counts if a leading zero gives its address two readings, whatever a reader took it for.</summary>
internal static partial class PaddedAddresses
{
    public static void Refuse(IEnumerable<SourceLine> lines)
    {
        foreach (var line in lines.Where(l => l.Counts && l.Clean.Contains('.', StringComparison.Ordinal)))
        {
            var text = Remarks.Before(line.Clean);
            if (Dotted().Matches(text).FirstOrDefault(address => Addresses.IsAmbiguous(address.Value)) is { } found
                && !FreeText.IsIn(text[..found.Index]))
                line.Error(found.Index + 1, Addresses.Readings(found.Value));
        }
    }

    [GeneratedRegex(@"(?<![\w.-])[0-9]{1,4}(\.[0-9]{1,4}){3}(?![\w.])", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Dotted();
}
