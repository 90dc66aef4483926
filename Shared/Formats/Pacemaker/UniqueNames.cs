using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Valid and distinct names. An id stays as it is where it can, because OCF agents name their state files after it.</summary>
internal sealed class UniqueNames
{
    private readonly HashSet<string> _taken = new(StringComparer.Ordinal);

    public string Take(string id)
    {
        var valid = id.Length is > 0 and <= 64 && char.IsAsciiLetterOrDigit(id[0])
            && id.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_');
        var name = valid ? id : ImportedNames.Plain(id);
        for (var number = _taken.Count + 1; !_taken.Add(name); number++)
            name = $"{ImportedNames.Plain(id)}-{number}";
        return name;
    }
}
