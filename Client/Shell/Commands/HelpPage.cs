using System.CommandLine;

namespace ClusterPortal.Client.Shell.Commands;

/// <summary>The program's own <c>--help</c>: the everyday commands, or all.</summary>
internal static class HelpPage
{
    private const int NameWidth = 18;

    private const string Everyday = """
        Look at the cluster:
          status          Show its health, where each VIP is, and how to mend a problem
          get             List nodes, groups, services, real-servers, failovers,
                          revisions, or readiness (which failures it would survive)
          events          Show what has happened; --follow keeps printing

        Change it (--dry-run shows the plan only):
          add             Add a vip, check, service, server, node or webhook
          remove          Remove one of those
          edit            Change any setting, in your editor or with --set
          export          Print the whole configuration (the topology) as YAML
          apply           Make the cluster match such a file
          rollback        Undo the last change

        Operate it (a group is a VIP with what runs beside it):
          move            Move a group to another node; "release GROUP" ends its pin
          out-of-service  Clear a node or a real server for patching or a reboot
          in-service      Bring it back
          stop            Stop a group on all nodes; "start GROUP" starts it again

        Set up:
          init            Create a cluster on this node
          join            Add this node to a cluster
          login           Use a portal from another machine

        Examples:
          clusterportal init --vip 192.0.2.100/24 --peer lb2=192.0.2.12
          clusterportal add vip 192.0.2.101/24
          clusterportal edit --set /groups/vip/failback=on
          clusterportal move vip lb2
          clusterportal out-of-service lb1
          clusterportal export > cluster.yaml; clusterportal apply -f cluster.yaml
          clusterportal get nodes -o json
        """;

    private static readonly string[] Opening =
    [
        "Description:",
        "  High availability and load balancing for Linux. Root needs no login on a node",
        "  or on the portal's machine.",
        "",
        "Usage:",
        "  clusterportal COMMAND [options]",
        "",
    ];

    public static bool IsWanted(IReadOnlyList<string> arguments) =>
        arguments.All(word => word is "help" or "--help" or "-h" or "-?" or "/h" or "/?" or "--all");

    public static IEnumerable<string> Short() =>
    [
        .. Opening,
        .. Everyday.Split('\n'),
        "",
        "\"clusterportal COMMAND --help\" has the options and more examples.",
        "\"clusterportal --help --all\" also lists maintenance, drain, restart, cleanup,",
        "preview, alerts, report, --version and the rest.",
    ];

    /// <summary>The man page and the shell completion are made from it.</summary>
    public static IEnumerable<string> All(Command root)
    {
        List<string> lines = [.. Opening];
        var commands = root.Subcommands.ToDictionary(command => command.Name, StringComparer.Ordinal);
        foreach (var section in CommandList.Sections.Where(section => section.Names.Any(commands.ContainsKey)))
        {
            lines.Add(section.Heading + ":");
            lines.AddRange(section.Names.Where(commands.ContainsKey).Select(name => Row(name, FirstSentence(commands[name]))));
            lines.Add("");
        }

        lines.Add("Options:");
        lines.AddRange(root.Options.Select(option => Row(NamesOf(option), option.Description)));
        var absent = CommandList.Sections.Where(section => section.IsOfNode && !section.Names.Any(commands.ContainsKey));
        if (string.Join(", ", absent.SelectMany(section => section.Names)) is [_, ..] names)
            lines.AddRange("", $"On a node, the package clusterportal-agent adds {names}.");
        return lines;
    }

    private static string NamesOf(Option option) => string.Join(", ", option.Aliases.Where(name => name[0] == '-').Append(option.Name));

    private static string Row(string name, string? description) => $"  {name.PadRight(NameWidth)}  {description}";

    private static string FirstSentence(Command command) => $"{command.Description}".Split(". ")[0].TrimEnd('.');
}
