using System.CommandLine;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.PortalCommands;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>out-of-service</c> and <c>in-service</c> on a portal's node, which asks the portal for them with its agent's key.</summary>
internal static class OwnService
{
    /// <summary>Null: the command is another one.</summary>
    public static ActionVerb? VerbOf(ParseResult parsed) => ActionVerb.All.FirstOrDefault(verb =>
        verb.Kind is OperationKind.OutOfService or OperationKind.InService && verb.Kind == parsed.CommandResult.Command.Name);

    public static async Task<int> RunAsync(ParseResult parsed, ActionVerb verb, Func<IBackEnd, Task<int>> command)
    {
        var state = StateDirectory.Open(parsed.GetRequiredValue(Flags.StateDirectory));
        var identity = state.ReadIdentity()!;
        if (verb.RequestOf(parsed).Node is { } other && other != identity.Node)
        {
            throw new AgentException($"{identity.Node} may take only itself out of service and back. For {other}, run this on the "
                + $"portal's machine, or after \"clusterportal login {identity.Portal}\".");
        }

        using var key = state.ReadKey() ?? throw AgentStart.NotEnrolled(state);
        var address = SettingsOption.PortalOf(SettingsOption.Read(file: null, state.Path), state, identity)!;
        using var handler = new NodeCredentials(address, new PortalSignIn(address, identity.AgentId, key));
        var node = new NodeSignIn(identity.Node, cancel => new PortalClient(address.Text, handler.NewClient(), cancel));
        try
        {
            return await Session.RunAsync(parsed, session => command(new PortalBackEnd(session)), node);
        }
        catch (CliException e) when (e.Code == ExitCode.Unreachable)
        {
            const string Meanwhile = "Without the portal, \"standby\" moves this node's groups away, and \"online\" ends that.";
            throw new CliException(e.Code, e.Message) { Details = [Meanwhile] };
        }
    }
}
