namespace ClusterPortal.Shared.Contracts;

/// <summary>The values of <see cref="FailoverStory.DowntimeBound"/>.</summary>
public static class DowntimeBounds
{
    /// <summary>The figure is the high end of a range.</summary>
    public const string AtMost = "at-most";

    /// <summary>The figure is the low end, and there is no high end.</summary>
    public const string AtLeast = "at-least";
}
