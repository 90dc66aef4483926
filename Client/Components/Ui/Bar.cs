namespace ClusterPortal.Client.Components.Ui;

/// <summary>One period of a <see cref="Bars"/> strip.</summary>
/// <param name="Grade">good, warn, bad, unknown, or none for a period without data.</param>
/// <param name="Title">Shown on hover.</param>
public sealed record Bar(string Grade, string Title);
