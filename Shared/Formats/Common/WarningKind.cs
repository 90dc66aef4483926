namespace ClusterPortal.Shared.Formats.Common;

/// <summary>What a warning means for the imported cluster. It decides where the report lists the warning.</summary>
public enum WarningKind
{
    /// <summary>The cluster will behave differently.</summary>
    Difference,

    /// <summary>A fault will no longer move the group. These lead the differences.</summary>
    LostFailover,

    /// <summary>The line is probably a mistake, but the predecessor treated it the same way. It is no difference.</summary>
    AsBefore,
}
