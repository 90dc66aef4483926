using ClusterPortal.Shared.Topology.Rules;

namespace ClusterPortal.Shared.Topology.Kinds;

internal sealed class CommandDescriptor : ResourceDescriptor<CommandResource>
{
    public override Dictionary<string, string> Fields => new(StringComparer.Ordinal)
    {
        ["CommandResource.start"] = "The start command: an absolute path and arguments, without a shell.",
        ["CommandResource.stop"] = "The stop command. It must also succeed when nothing is running.",
        ["CommandResource.monitor"] = "The status command. Exit status 0 means running; 3 or 7 means stopped.",
    };

    protected override ResourceTraits Traits(CommandResource command) =>
        GroupConditions.OnlyMonitors(command) ? ResourceTraits.NetworkOnly : When(command.Monitor.Count > 0, ResourceTraits.Probed);

    protected override void Check(CommandResource command, ClusterTopology topology, string at, Findings findings)
    {
        CommandForm.WithPath(command.Start, at + "/start", findings);
        CommandForm.WithPath(command.Stop, at + "/stop", findings);
        if (command.Monitor.Count > 0)
            CommandForm.WithPath(command.Monitor, at + "/monitor", findings);
    }

    protected override CommandResource WithSecrets(CommandResource command, SecretPlaces.Fields secrets) => command with
    {
        Start = secrets.Arguments(command.Start, "start"),
        Stop = secrets.Arguments(command.Stop, "stop"),
        Monitor = secrets.Arguments(command.Monitor, "monitor"),
    };

    protected override CommandResource WithInterfaces(CommandResource command, InterfaceNames names) => command;

    protected override ManualStep? Start(CommandResource command) => new($"start {command.Name}", command.Start);

    protected override ManualStep? Stop(CommandResource command) => new($"stop {command.Name}", command.Stop);

    protected override string NamelessIdentity(CommandResource command) =>
        string.Join('\0', ["command", .. command.Start, "", .. command.Stop]);
}
