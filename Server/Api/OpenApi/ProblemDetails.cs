using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Api.OpenApi;

/// <summary>An error (RFC 9457).</summary>
/// <remarks>Only describes what <see cref="Problems"/> writes, because the framework's type does not know the extensions.</remarks>
/// <param name="Type">A URL that ends with the error's stable code, such as <c>precondition-failed</c>.</param>
/// <param name="Title">The kind of error, in English.</param>
/// <param name="Status">The HTTP status.</param>
/// <param name="Detail">What went wrong and what to do, in English.</param>
/// <param name="Instance">Reserved by RFC 9457. The portal does not set it.</param>
/// <param name="TraceId">Identifies the request.</param>
/// <param name="Errors">Each problem of the request with its place; at most 100.</param>
/// <param name="Changes">For precondition-failed: what others have changed since your ETag.</param>
/// <param name="Impacts">For impact-not-allowed: what the request would stop, restart or move.</param>
/// <param name="Caveats">For impact-not-allowed: how it may interrupt service beyond that.</param>
public sealed record ProblemDetails(
    string? Type, string? Title, int? Status, string? Detail, KeyedMessage? KeyedDetail, string? Instance, string? TraceId,
    IReadOnlyList<ValidationProblem>? Errors, IReadOnlyList<TopologyChange>? Changes, IReadOnlyList<Impact>? Impacts,
    IReadOnlyList<string>? Caveats);
