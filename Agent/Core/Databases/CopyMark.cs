using System.Globalization;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Databases;

/// <summary>
/// What a primary has recorded about another node's copy. That node counts its copy's starts, and each start voids the mark, so no
/// attribute has two writers.
/// </summary>
/// <param name="IsCovered">It has no acknowledged write beyond the record's floor, so a comparison does not need it.</param>
/// <param name="LastHistory">Any later history of that copy was abandoned, although the current one may have the same name.</param>
internal sealed record CopyMark(string Resource, string Node, ulong Starts, bool IsCovered = false, string? LastHistory = null)
{
    /// <value>The history of this former primary, of which its successor has every write that a standby has confirmed.</value>
    public string? Succeeded { get; init; }

    public AttributeValue NextStart => new(Key("starts"), (Starts + 1).ToString(CultureInfo.InvariantCulture));

    public static CopyMark In(AttributeTable table, string clone, string node)
    {
        var none = new CopyMark(clone, node, 0);
        none = none with { Starts = CopyState.Number(table.Find(none.Key("starts"))?.Value ?? "") };
        return table.Find(none.Key("mark"))?.Value?.Split(' ') is [var starts, var covered, var last, .. var later]
            && CopyState.Number(starts) == none.Starts
            ? none with { IsCovered = covered == "1", LastHistory = last == "-" ? null : last, Succeeded = later.FirstOrDefault() }
            : none;
    }

    public AttributeValue ToValue() => new(Key("mark"),
        string.Create(CultureInfo.InvariantCulture, $"{Starts} {(IsCovered ? 1 : 0)} {LastHistory ?? "-"} {Succeeded}").TrimEnd());

    private AttributeKey Key(string name) => new(AttributeScope.Permanent, Node, $"{AttributeKey.ReservedPrefix}{name}-{Resource}");
}
