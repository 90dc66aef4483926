namespace ClusterPortal.Client.Model;

/// <summary>What the sign-in page offers besides a password.</summary>
/// <param name="Provider">The name of the single sign-on provider; null: none is configured.</param>
public sealed record SignInChoices(string? Provider);
