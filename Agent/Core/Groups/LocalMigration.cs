using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// This node's side of one group's live migration. Each transition throws on a wrong source state.
/// <code>
/// target:  None  Await  Awaiting  Resume or Discard  None
/// source:  None  Send   Sending   EndSend            Sent or Failed  Forget  None
///          None  Refuse                              Failed
/// </code>
/// </summary>
internal sealed class LocalMigration
{
    private MigrateGroup? _step;

    public MigrationEntry Report { get; private set; }

    public MigrationState State => Report.State;

    /// <summary>The other node.</summary>
    public int Peer { get; private set; }

    /// <summary>When the source began to send.</summary>
    public Instant Since { get; private set; }

    public bool IsAborting => _step is { Step: MigrationStep.Abort };

    /// <summary>The target's report of an earlier migration in which it was the source, if any, is replaced.</summary>
    public void Await(int source, uint ticket, MigrateGroup resume)
    {
        Require(State != MigrationState.Awaiting);
        (Peer, _step, Report) = (source, resume, new MigrationEntry(MigrationState.Awaiting, ticket));
    }

    public MigrateGroup Resume() => EndAwaiting(MigrationStep.Resume);

    public MigrateGroup Discard() => EndAwaiting(MigrationStep.Discard);

    public void Send(int target, uint ticket, MigrateGroup send, Instant now)
    {
        Require(State == MigrationState.None);
        (Peer, _step, Since, Report) = (target, send, now, new MigrationEntry(MigrationState.Sending, ticket));
    }

    public void Refuse(int target, uint ticket)
    {
        Require(State == MigrationState.None);
        (Peer, Report) = (target, new MigrationEntry(MigrationState.Failed, ticket));
    }

    /// <summary>The state changes only with the result of the send.</summary>
    public MigrateGroup Abort()
    {
        Require(State == MigrationState.Sending);
        return _step = _step! with { Step = MigrationStep.Abort };
    }

    public void EndSend(bool sent)
    {
        Require(State == MigrationState.Sending);
        Report = Report with { State = sent ? MigrationState.Sent : MigrationState.Failed };
    }

    public void Forget()
    {
        Require(State is MigrationState.Sent or MigrationState.Failed);
        Report = default;
    }

    private MigrateGroup EndAwaiting(MigrationStep step, [CallerMemberName] string transition = "")
    {
        Require(State == MigrationState.Awaiting, transition);
        Report = default;
        return _step = _step! with { Step = step };
    }

    private void Require(bool allowed, [CallerMemberName] string transition = "")
    {
        if (!allowed)
            throw new InvalidOperationException($"A migration that is {State} does not allow {transition}.");
    }
}
