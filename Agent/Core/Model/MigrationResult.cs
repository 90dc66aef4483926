namespace ClusterPortal.Agent.Core.Model;

/// <param name="Error">Null: the step succeeded.</param>
public sealed record MigrationResult(MigrateGroup Order, string? Error) : NodeInput;
