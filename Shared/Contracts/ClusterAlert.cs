namespace ClusterPortal.Shared.Contracts;

/// <summary>A fault that lasts, as the portal announced it.</summary>
/// <param name="Kind">
/// cluster-silent, revision-unknown, group-down, group-blocked, node-lost, no-standby, no-coordinator, path-down,
/// or the code of a node's warning.
/// </param>
/// <param name="Subject">The group, node or path; empty for the whole cluster.</param>
/// <param name="Data">The fields of its event <c>alert-opened</c>.</param>
public sealed record ClusterAlert(string Kind, string Subject, DateTimeOffset OpenedAt, IReadOnlyDictionary<string, string> Data);
