namespace ClusterPortal.Client.Layout;

/// <summary>The browser's time zone, as theme.js reports it.</summary>
/// <param name="Utc">The user has asked for UTC instead.</param>
public sealed record BrowserZone(string? Name, int OffsetMinutes, bool Utc);
