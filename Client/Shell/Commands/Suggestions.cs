using System.CommandLine.Parsing;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Client.Shell.Commands;

/// <summary>What a user may have meant by a command that does not exist.</summary>
internal static class Suggestions
{
    /// <summary>The words that other products and common sense have for a command.</summary>
    public static IReadOnlyList<(string Meant, string Words)> Synonyms { get; } =
    [
        ("move", "failover fail-over switchover switch migrate relocate promote"),
        ("release", "failback unpin unmove clear"),
        ("status", "show info health state check monitor watch top"),
        ("get", "list ls describe"),
        ("get groups", "resource resources"),
        ("get vips", "vip addresses"),
        ("get real-servers", "servers backends"),
        ("get nodes", "node members"),
        ("get revisions", "history changes"),
        ("events", "log logs"),
        ("edit", "set config configure change update modify"),
        ("export", "backup dump save"),
        ("apply", "load reload restore"),
        ("rollback", "undo revert"),
        ("remove", "rm del"),
        ("out-of-service", "offline disable evacuate cordon patch reboot"),
        ("in-service", "enable uncordon unstandby resume"),
        ("maintenance", "pause freeze"),
        ("preview", "simulate test"),
        ("init", "setup bootstrap new"),
        ("--version", "version"),
    ];

    /// <summary>A question to put behind a sentence; empty if nothing is near.</summary>
    public static string For(CommandResult parent, string typed)
    {
        var commands = parent.Command.Subcommands;
        var names = commands.Select(command => command.Name).ToList();
        if (parent.Parent is not null)
            return Spelling.Meant(names, typed)?.ToString() ?? $" There are: {string.Join(", ", names)}.";
        if (Synonyms.FirstOrDefault(synonym => synonym.Words.Split(' ').Contains(typed)).Meant is { } meant)
            return $" Did you mean {meant}?";
        if (commands.Single(command => command.Name == "get").Subcommands.Any(list => list.Name == typed))
            return $" Did you mean get {typed}?";
        return Spelling.Meant(names, typed)?.ToString() ?? "";
    }
}
