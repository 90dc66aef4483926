using System.Text;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>The numbers are those of the wire format and of core.json.</summary>
public enum AttributeScope
{
    /// <summary>Until its node reboots or leaves the view.</summary>
    Transient,

    Permanent,

    /// <summary>Permanent, and without a node.</summary>
    Cluster,

    /// <summary>A <see cref="CopyState"/>, named after its clone. Transient.</summary>
    Copy,

    /// <summary>A <see cref="CloneStep"/>, named after its clone. It has no node.</summary>
    Step,
}

/// <param name="Node">Empty for the scopes without one.</param>
public sealed record AttributeKey(AttributeScope Scope, string Node, string Name)
{
    /// <summary>Begins the names of the cluster's own records.</summary>
    internal const string ReservedPrefix = "#cp-";

    internal bool EndsWithNode => Scope is AttributeScope.Transient or AttributeScope.Copy;

    internal bool NamesClone => Scope is AttributeScope.Copy or AttributeScope.Step;

    internal bool IsInternal => NamesClone || Name.StartsWith(ReservedPrefix, StringComparison.Ordinal);
}

/// <param name="Value">Null, in a write: delete it.</param>
/// <param name="IsPrivate">Only attrd_updater shows it.</param>
public sealed record AttributeValue(AttributeKey Key, string? Value, bool IsPrivate = false)
{
    public const int LongestName = 128;
    public const int LongestValue = 512;

    internal int Bytes => Encoding.UTF8.GetByteCount(Key.Node + Key.Name + Value);

    internal bool IsWithinLimits =>
        Encoding.UTF8.GetByteCount(Key.Name) is > 0 and <= LongestName && Encoding.UTF8.GetByteCount(Value ?? "") <= LongestValue;
}

/// <summary>A member of the view in which a table was written, and the last of its writes that the table includes.</summary>
/// <param name="Since">The term since which its transient attributes have been kept.</param>
/// <param name="Refused">That write would have exceeded the limits.</param>
public sealed record AttributeMember(string Node, uint Boot, ulong Since, ulong Incarnation, ulong Applied, bool Refused);

/// <summary>All attributes of a cluster.</summary>
public sealed record AttributeTable(IReadOnlyList<AttributeMember> Members, IReadOnlyList<AttributeValue> Values)
{
    public const int MostValues = 128;

    /// <summary>Of node names, names and values together.</summary>
    public const int MostBytes = 6_144;

    public static readonly AttributeTable Empty = new([], []);

    internal bool IsWithinLimits => Values.Where(value => !value.Key.IsInternal).ToList() is { Count: <= MostValues } counted
        && counted.Sum(value => value.Bytes) <= MostBytes;

    public AttributeValue? Find(AttributeKey key) => Values.FirstOrDefault(value => value.Key == key);

    public AttributeMember? Member(string node) => Members.FirstOrDefault(member => member.Node == node);

    /// <summary>An attribute stays as private as it was created.</summary>
    public AttributeTable With(AttributeValue change) => (Find(change.Key), change.Value) switch
    {
        var (old, value) when old?.Value == value => this,
        (null, _) => this with { Values = [.. Values, change] },
        (_, null) => this with { Values = [.. Values.Where(value => value.Key != change.Key)] },
        _ => this with { Values = [.. Values.Select(value => value.Key == change.Key ? value with { Value = change.Value } : value)] },
    };
}
