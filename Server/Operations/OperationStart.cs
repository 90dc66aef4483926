using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Operations;

/// <summary>What <see cref="OperationRunner.StartAsync"/> makes an operation from.</summary>
internal sealed record OperationStart(Guid ClusterId, string Kind, Sentence Subject, string By, string Why)
{
    public bool MayCancel { get; init; } = true;

    /// <value>The nodes that are shown as waiting steps from the start.</value>
    public IEnumerable<string> Nodes { get; init; } = [];

    public IReadOnlyList<DrillStepReport> Drill { get; init; } = [];

    /// <value>See <see cref="ClusterOperation.Request"/>.</value>
    public OperationRequest? Request { get; init; }

    public long? Revision { get; init; }

    /// <value>See <see cref="OperationRun.Context"/>.</value>
    public string? Context { get; init; }

    /// <value>
    /// For an operation that must be committed together with something else: stores the row in that transaction, and excludes its
    /// rivals there. An error means that nothing was stored.
    /// </value>
    public Func<OperationRow, Task<PortalError?>>? Insert { get; init; }
}
