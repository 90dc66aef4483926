namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// Some of the services and checks of a report that has too many for one message. Rows that are not sent stay as they were sent before on this connection.
/// </summary>
/// <param name="Services">Of <see cref="TableReport.Services"/>.</param>
/// <param name="Checks">Of <see cref="NodeReport.Checks"/>.</param>
public sealed record ReportRows(ListPatch<ServiceReport>? Services = null, ListPatch<CheckReport>? Checks = null);

/// <summary>Changes to a list.</summary>
/// <param name="Count">Its length from now on.</param>
/// <param name="Rows">By rising position; none leaves a gap behind the list's end.</param>
public sealed record ListPatch<T>(int Count, IReadOnlyList<ListRow<T>> Rows);

/// <param name="Position">From 0.</param>
public sealed record ListRow<T>(int Position, T Value);
