using System.Collections.Concurrent;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Resources;

/// <summary>Turns the steps of live migrations into work for a group's thread, and lets another thread abort them.</summary>
internal sealed class MigrationRunner
{
    private readonly ConcurrentDictionary<string, CancellationTokenSource> _sending = new(StringComparer.Ordinal);

    /// <summary>An abort takes effect at once, and not when the work's turn has come. The work answers null, or why it failed.</summary>
    public Func<Sentence?> Prepare(MigrateGroup order, CancellationToken end)
    {
        var migration = new DomainMigration(order.Machine);
        switch (order.Step)
        {
            case MigrationStep.Send:
                var abort = (_sending[order.Group] = new CancellationTokenSource()).Token;
                return () =>
                {
                    using var either = CancellationTokenSource.CreateLinkedTokenSource(abort, end);
                    return migration.Send(order.Peer, either.Token);
                };
            case MigrationStep.Resume:
                return migration.Resume;
            case MigrationStep.Discard:
                return () => migration.Discard(end);
            default:
                Abort(order.Group);
                return () => null;
        }
    }

    public void Abort(string group)
    {
        if (_sending.TryRemove(group, out var abort))
            abort.Cancel();
    }
}
