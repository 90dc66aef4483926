using System.CommandLine;
using System.Runtime.InteropServices;
using ClusterPortal.Agent.Host.Cli.Standalone;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>take-over</c> and <c>hand-back</c> on a member of a cluster without a portal.</summary>
internal sealed class TakeOverCommands(ParseResult parsed, TimeProvider time)
{
    /// <param name="isCheck">Only show what runs where, and what is in the way.</param>
    public Task<ActionProgress> TakeOverAsync(bool isCheck) => RunAsync(async (all, state) =>
    {
        var approval = Approval.Of(parsed, CancellationToken.None);
        var terms = new TakeOverTerms
        {
            IsStrict = approval.IsStrict,
            Earlier = [.. state.Standalone.Earlier().Reverse().Select(revision => CanonicalJson.ReadStored(revision.Document))],
            Warned = () => AskAsync(approval),
        };
        await (isCheck ? all.CheckAsync(terms) : all.TakeOverAsync(terms));
        return !isCheck ? "The agents are in charge. hand-back undoes that."
            : all.HasWarned ? "A take-over would go on despite these risks, unless you give --allow none."
            : "Nothing is in the way of a take-over.";
    });

    public Task<ActionProgress> HandBackAsync() => RunAsync(async (all, _) =>
    {
        Console.WriteLine("warning: The VIPs can be down for a few seconds while the previous software elects its master.");
        await all.HandBackAsync();
        return "The previous software is in charge again.";
    });

    /// <summary>Ctrl-C is ignored during a take-over, except as the answer to this question.</summary>
    private static async Task AskAsync(Approval approval)
    {
        if (!approval.Asks)
            return;
        var pressed = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => pressed.TrySetResult(false));
        var answer = await Task.WhenAny(pressed.Task, Terminal.ConfirmAsync("Continue?", CancellationToken.None));
        if (!await answer)
            throw new AgentException("Cancelled. The previous software is still in charge.");
    }

    /// <param name="work">Returns the result in words.</param>
    private async Task<ActionProgress> RunAsync(Func<MemberCutOver, StateDirectory, Task<string>> work)
    {
        var state = StateDirectory.Open(parsed.GetRequiredValue(Flags.StateDirectory));
        // Half way, nothing would fail over. So neither a lost SSH connection nor Ctrl-C ends it.
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal => signal.Cancel = true);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => signal.Cancel = true);
        var all = new MemberCutOver(JoinSecret.Of(state), state.ReadIdentity()!.Node, Members.ThroughAgent(state.Path), time, Console.Out);
        return new(OperationState.Done, [await work(all, state)]);
    }
}
