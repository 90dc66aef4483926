using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>What a resource does on this node.</summary>
public enum ResourceCondition
{
    Running,

    /// <summary>Its own kind says so: the only proof there is.</summary>
    Stopped,

    /// <summary>It answers that it is not well, and no more: whether anything of it is left, its stop alone can tell.</summary>
    Unwell,

    /// <summary>Neither is certain: no answer, half an answer, an answer that is neither.</summary>
    Unknown,
}

/// <summary>What a resource's own kind says of it.</summary>
/// <param name="Detail">In words, e.g. <c>active (running)</c>.</param>
public sealed record ResourceWord(ResourceCondition Condition, Sentence Detail)
{
    /// <value>It cannot be asked here, because a program or a setting is missing. That proves a stop only of what never ran.</value>
    public bool CannotRun { get; private init; }

    /// <value>The service manager is starting or stopping it, so the answer is about to change.</value>
    public bool InTransition { get; init; }

    /// <value>It does not run as declared, but this node uses its disk.</value>
    public bool InUse { get; init; }

    /// <value>A server that it depends on does not answer this node. A restart here would only wait for that server.</value>
    public bool Unreachable { get; init; }

    /// <value>It is primary, but the cluster has not promoted it.</value>
    public bool IsStrayPrimary { get; init; }

    /// <value>It counts as running, so nothing restarts, but it may not serve.</value>
    public bool IsImpaired { get; private init; }

    /// <value>The question could not be put. That proves no stop, and to a recurring monitor it is no failure.</value>
    public bool IsUnasked { get; private init; }

    /// <value>Its status program has used up its time. The resource may hang, or only that program.</value>
    public bool HasTimedOut { get; init; }

    public static ResourceWord Unasked(Sentence why) => Unknown(why) with { IsUnasked = true };

    public static ResourceWord Impaired(Sentence detail) => Running(detail) with { IsImpaired = true };

    public static ResourceWord NotInstalled(Sentence detail) => Unknown(detail) with { CannotRun = true };

    public static ResourceWord Running(Sentence detail) => new(ResourceCondition.Running, detail);

    public static ResourceWord Stopped(Sentence detail) => new(ResourceCondition.Stopped, detail);

    public static ResourceWord Unknown(Sentence detail) => new(ResourceCondition.Unknown, detail);

    /// <summary>For a recurring monitor that has found the resource running until now.</summary>
    /// <param name="isServed">Whether the group answers its clients. It is only called after a timeout.</param>
    public ResourceWord AfterRunning(Func<bool> isServed)
    {
        if (IsUnasked)
            return Impaired($"it cannot be monitored: {Detail}");
        return HasTimedOut && isServed() ? Impaired($"its VIP answers, but it cannot be monitored: {Detail}") : this;
    }

    public GroupFailure AsFailure(string group, string resource) =>
        new(group, resource, Detail) { NeedsAnotherNode = Unreachable, IsStrayPrimary = IsStrayPrimary };
}
