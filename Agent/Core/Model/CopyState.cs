using System.Globalization;

namespace ClusterPortal.Agent.Core.Model;

public enum CopyRole
{
    Stopped,
    Secondary,
    Primary,
}

/// <summary>In the order in which a transition runs them.</summary>
public enum CopyAction
{
    None,
    Demote,
    Stop,
    Start,
    Promote,
}

/// <summary>What a node publishes about its copy of a coordinated clone.</summary>
/// <param name="Failed">It keeps its role until it has been stopped.</param>
/// <param name="Wants">The action for which it awaits or has its turn.</param>
/// <param name="Finished">The last step in which it has done its part.</param>
public sealed record CopyState(CopyRole Role, bool Failed = false, CopyAction Wants = CopyAction.None, ulong Finished = 0)
{
    public static readonly CopyState Stopped = new(CopyRole.Stopped);

    /// <value>Further words about the copy's data.</value>
    public string? Facts { get; init; }

    public static CopyState In(AttributeTable table, string clone, string node) =>
        Parse(table.Find(new(AttributeScope.Copy, node, clone))?.Value) ?? Stopped;

    public static CopyState? Parse(string? text) => text?.Split(' ') is [var role, var failed, var wants, var finished, .. var facts]
        ? new((CopyRole)Number(role), failed == "1", (CopyAction)Number(wants), Number(finished))
        {
            Facts = facts is [] ? null : string.Join(' ', facts),
        }
        : null;

    /// <summary>A stopped copy that wants nothing needs no entry.</summary>
    public AttributeValue ToValue(string clone, string node) => new(new(AttributeScope.Copy, node, clone),
        this is { Role: CopyRole.Stopped, Wants: CopyAction.None, Facts: null } ? null
        : string.Create(CultureInfo.InvariantCulture, $"{(int)Role} {(Failed ? 1 : 0)} {(int)Wants} {Finished} {Facts}").TrimEnd());

    internal static ulong Number(string text) => ulong.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
