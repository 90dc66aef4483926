using System.CommandLine;
using ClusterPortal.Agent.Host.Cli.Standalone;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>One run of a command that makes a revision without a portal: its options, and what this node holds.</summary>
internal sealed class ChangeSession
{
    private readonly JoinSecret _held;
    private readonly Members _members;
    private readonly TimeProvider _time;
    private readonly CancellationToken _cancel;

    public ChangeSession(ParseResult parsed, TimeProvider time, CancellationToken cancel)
    {
        (Args, State, _time, _cancel) = (parsed, StateDirectory.Open(parsed.GetRequiredValue(Flags.StateDirectory)), time, cancel);
        if (parsed.GetValue(Flags.Trial) && parsed.GetValue(Flags.NoWait))
            throw new AgentException("On a node, --no-wait keeps a change whatever happens. Leave out it or --trial.", ExitCodes.Usage);
        Approval = Approval.Of(parsed, cancel);
        (_held, _members) = (JoinSecret.Of(State), Members.ThroughAgent(State.Path));
        if (State.ReadIdentity() is { Node: var self } && Topology.Nodes.All(node => node.Name != self))
            throw new AgentException($"{self} has been removed from the cluster. Run this on {Topology.Nodes[0].Name}.");
    }

    /// <value>An earlier step of the same action has printed the plan. It is still checked again.</value>
    public bool HasShownPlan { get; init; }

    public ParseResult Args { get; }

    public StateDirectory State { get; }

    public ClusterTopology Topology => _held.Topology;

    public string PreviousHash => _held.Revision.PreviousHash;

    public bool IsDryRun => Verb == "plan" || Args.GetValue(Flags.DryRun);

    public Approval Approval { get; init; }

    public MemberHistory History => new(State, _held, _members);

    public FileBases Bases => BasesOf(State, _held.Revision);

    private string Verb => Args.CommandResult.Command.Name;

    public static FileBases BasesOf(StateDirectory state, RevisionEnvelope held) => new(state.Standalone.AppliedFiles, $"{held.ClusterId}");

    public async Task<(ShownPlan Plan, RevisionEnvelope Revision)> ApplyAsync(
        ClusterTopology draft, OperationRequest? action = null, TopologyFile? file = null, NamedStop? namedStop = null)
    {
        var printer = new Printer(Args.GetValue(Flags.Output) ?? "table");
        var output = printer.IsTable ? Console.Out : Console.Error;
        var rollout = new RolloutFollower(State, Args.GetValue(Flags.Timeout), Approval.IsStrict, _time)
        {
            IsStepOfAction = action is not null,
        };
        if (Args.GetValue(Flags.Trial))
            Terminal.Note("Note: Without a portal, all nodes get the change at once. It is rolled back if it costs clients their service.");
        var result = await new MemberChange(_held, _members, HasShownPlan ? TextWriter.Null : output)
        {
            Approval = Approval,
            Without = Args.GetValue(Flags.Without) ?? [],
            IsDryRun = IsDryRun,
            ShowsAllWarnings = Args.GetValue(Flags.AllWarnings),
            Source = file,
            NamedStop = namedStop,
            Action = action,
            IsFinal = Verb == "rollback" && !Args.GetValue(Flags.Trial),
            Objections = planned => History.Objections(file, Bases, planned, Approval.IsStrict),
            Rollout = Args.GetValue(Flags.NoWait) ? null : rollout,
        }.ApplyAsync(draft, _cancel);
        var outcome = result.Revision.Hash == _held.Revision.Hash ? "unchanged" : "changed";
        if (action is null)
            printer.Print(IsDryRun ? result.Plan.Json : ChangeVerbs.Result(Topology.Name, outcome, result.Revision.Number), () => []);
        return result;
    }
}
