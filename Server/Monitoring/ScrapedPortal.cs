namespace ClusterPortal.Server.Monitoring;

/// <summary>This portal at the moment of a scrape.</summary>
public sealed record ScrapedPortal(bool DatabaseUp, long SignInFailures);
