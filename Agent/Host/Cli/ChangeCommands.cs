using System.CommandLine;
using ClusterPortal.Agent.Core.Editing;
using ClusterPortal.Agent.Host.Errors;
using ClusterPortal.Agent.Host.Standalone;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>apply</c>, <c>rollback</c> and <c>export</c> on a member of a cluster without a portal.</summary>
internal sealed class ChangeCommands
{
    private readonly Option<string> _directory = AgentCommandLine.StateDirOption();
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Only show the plan." };
    private readonly Option<string[]> _without = new("--without") { Description = "A node that need not answer. Can be repeated." };
    private readonly Option<string?> _allow = new Option<string?>("--allow")
    {
        Description = "The worst that the change may do. Default: restarts and moves.",
    }.AcceptOnlyFromAmong(Allowance.None, Allowance.Interruption, Allowance.Stop);

    public Command Apply()
    {
        var file = new Option<string>("--file", "-f") { Description = "YAML or JSON; - for standard input.", Required = true };
        var command = new Command("apply", "Change a cluster that has no portal.") { file, _dryRun, _allow, _without, _directory };
        command.SetAction(parsed => Change(parsed, (_, _) => TopologyInput.Read(parsed.GetRequiredValue(file))));
        return command;
    }

    public Command Rollback()
    {
        var number = new Argument<long?>("revision") { Description = "Default: the previous one.", Arity = ArgumentArity.ZeroOrOne };
        var command = new Command("rollback", "Apply an earlier revision again.") { number, _dryRun, _allow, _without, _directory };
        command.SetAction(parsed => Change(parsed, (state, current) =>
        {
            var previous = state.Standalone.Numbers() is [.., var last] ? last
                : throw new AgentException("This node has no earlier revision. Another member may have one.");
            return RollbackTarget.Of(Stored(state, parsed.GetValue(number) ?? previous), current, Stored(state, previous));
        }));
        return command;
    }

    public Command Export()
    {
        var number = new Option<long?>("--revision") { Description = "An earlier revision." };
        var command = new Command("export", "Print the topology as YAML, with *** for secrets. apply keeps them.") { number, _directory };
        command.SetAction(parsed =>
        {
            var state = StateDirectory.Open(parsed.GetRequiredValue(_directory));
            var current = state.ReadRevision()?.Number ?? throw AgentStart.NotEnrolled(state);
            var shown = Secrets.Hide(Stored(state, parsed.GetValue(number) ?? current), Stored(state, current));
            Console.Write(Yaml.FromJson(SparseJson.Write(shown)));
            return ExitCodes.Ok;
        });
        return command;
    }

    private static ClusterTopology Stored(StateDirectory state, long number) =>
        (state.ReadRevision() is { } current && current.Number == number ? current : state.Standalone.Find(number)) is { } found
            ? CanonicalJson.ReadStored(found.Document)
            : throw new AgentException($"This node has no revision {number}. It has "
                + $"{string.Join(", ", state.Standalone.Numbers().Append(state.ReadRevision()?.Number ?? 0))}.");

    private int Change(ParseResult parsed, Func<StateDirectory, ClusterTopology, ClusterTopology> draft)
    {
        var state = StateDirectory.Open(parsed.GetRequiredValue(_directory));
        var held = JoinSecret.Of(state);
        if (state.ReadIdentity() is { Node: var self } && held.Topology.Nodes.All(node => node.Name != self))
            throw new AgentException($"{self} has been removed from the cluster. Run this on {held.Topology.Nodes[0].Name}.");
        new MemberChange(held, Members.ThroughAgent(state.Path), Console.Out)
        {
            Allow = parsed.GetValue(_allow),
            Without = parsed.GetValue(_without) ?? [],
            IsDryRun = parsed.GetValue(_dryRun),
        }.Apply(draft(state, held.Topology));
        return ExitCodes.Ok;
    }
}
