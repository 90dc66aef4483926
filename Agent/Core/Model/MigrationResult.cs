using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Model;

/// <param name="Error">Null: the step succeeded.</param>
public sealed record MigrationResult(MigrateGroup Order, Sentence? Error) : NodeInput;
