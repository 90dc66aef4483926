namespace ClusterPortal.Shared.Contracts;

/// <summary>The values of <see cref="FailoverStory.DowntimeBound"/>.</summary>
public static class DowntimeBounds
{
    /// <summary>The former owner may have answered for longer than its peers heard it.</summary>
    public const string AtMost = "at-most";

    /// <summary>Clients may have lost the former owner before it stopped.</summary>
    public const string AtLeast = "at-least";
}
