using System.CommandLine;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The manuals of OCF agents have operators correct an attribute, for example to accept an older copy.</summary>
internal static class AttributeCommand
{
    public static Command Create()
    {
        var name = new Argument<string>("name") { Description = "The attribute. status --details lists them." };
        var value = new Option<string?>("--set") { Description = "Its new value.", HelpName = "value" };
        var delete = new Option<bool>("--delete") { Description = "Delete it." };
        var node = new Option<string?>("--node") { Description = "The node that it belongs to. Default: the whole cluster." };
        var transient = new Option<bool>("--until-reboot") { Description = "It ends when its node reboots or leaves the cluster." };
        var directory = AgentCommandLine.StateDirOption();
        var command = new Command("attribute", "Print or change an attribute of coordinated clones.")
        {
            name, value, delete, node, transient, directory,
        };
        command.SetAction(parsed =>
        {
            if (parsed.GetValue(delete) && parsed.GetValue(value) is not null)
                throw new AgentException("Give either --set or --delete.");
            string?[] words =
            [
                "--quiet", "--name=" + parsed.GetValue(name), parsed.GetValue(transient) ? "--lifetime=reboot" : null,
                parsed.GetValue(node) is { } owner ? "--node=" + owner : null,
                parsed.GetValue(value) is { } text ? "--update=" + text : parsed.GetValue(delete) ? "--delete" : null,
            ];
            var request = new ControlRequest("attribute") { Arguments = [.. words.OfType<string>()] };
            Console.Out.Write(ControlClient.Ask(parsed.GetRequiredValue(directory), request).Text);
        });
        return command;
    }
}
