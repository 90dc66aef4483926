using System.CommandLine;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>The options that mean the same in every command that has them.</summary>
internal static class Flags
{
    public static readonly Option<bool> CheckHealth = new("--check") { Description = "Exit with code 9 unless the cluster is healthy." };

    public static readonly Option<bool> Nagios = new("--nagios")
    {
        Description = "Act as a Nagios plugin: print one line, and exit with 0 (OK), 1 (warning), 2 (critical) or 3 (unknown).",
    };

    public static readonly Option<bool> CheckPlan = new("--check") { Description = "Exit with 10 if apply would change anything." };

    public static readonly Option<bool> Watch = new("--watch", "-w") { Description = "Show it again whenever it changes." };

    public static readonly Option<bool> Yes = new("--yes", "-y") { Description = "Ask nothing, as in a script. It allows no stop." };

    public static readonly Option<string> Allow = new Option<string>("--allow")
    {
        Description = "The worst effect that you accept. By default, only what the command names may stop.",
    }.AcceptOnlyFromAmong(Allowance.None, Allowance.Interruption, Allowance.Stop);

    public static readonly Option<bool> DryRun = new("--dry-run") { Description = "Show the plan, and change nothing." };

    public static readonly Option<string> Output = new Option<string>("--output", "-o")
    {
        Description = "The output format.",
        DefaultValueFactory = _ => "table",
        Recursive = true,
    }.AcceptOnlyFromAmong("table", "json", "yaml");

    public static readonly Option<bool> AllWarnings = new("--all-warnings")
    {
        Description = "Also show the warnings and risks that the cluster has already.",
    };

    public static readonly Option<bool> NoWait = new("--no-wait") { Description = "Start the operation and return at once." };

    public static readonly Option<int?> Timeout =
        Number("--timeout", "seconds", 7 * 24 * 3600, "Stop waiting after this time, with exit code 8. The operation continues.");

    public static readonly Option<string> File = new("--file", "-f")
    {
        Description = "The topology, in YAML or JSON; - is standard input.",
        Required = true,
    };

    public static readonly Option<string> Cluster = new("--cluster", "-c")
    {
        Description = "The cluster. Default: CLUSTERPORTAL_CLUSTER, or the only one.",
        HelpName = "name",
        Recursive = true,
    };

    public static readonly Argument<string?> ClusterArgument = new("cluster")
    {
        Description = "The cluster, as with --cluster.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static readonly Option<string> Reason = new("--reason", "-m")
    {
        Description = "The reason, stored in the portal's audit log or the node's events.",
        HelpName = "text",
    };

    public static readonly Option<bool> Trial = new("--trial")
    {
        Description = "Roll the change back if it causes a failure. A portal also rolls it out node by node.",
    };

    public static readonly Option<string[]> Without = new("--without")
    {
        Description = "Without a portal: a node that need not answer. Can be repeated.",
        HelpName = "node",
    };

    public static readonly Option<bool> Force = new("--force")
    {
        Description = "On the node itself: join even if keepalived or similar software runs here. It must manage only other addresses.",
    };

    public static readonly Option<bool> Json = new("--json")
    {
        Description = "Print JSON with the verdict and the problems: on a node its own report, and otherwise as -o json.",
    };

    public static readonly Option<string> StateDirectory = NewStateDirectory();

    public static Option<string> NewStateDirectory() => new("--state-dir")
    {
        Description = "Use the agent with this state directory.",
        HelpName = "dir",
        DefaultValueFactory = _ => ThisNode.StateDirectory,
    };

    /// <summary>The user has typed it, so its value is no default.</summary>
    public static bool Has(this ParseResult parsed, Option option) => parsed.GetResult(option) is { Implicit: false };

    /// <summary>Null: the command line names none.</summary>
    public static string? ClusterOf(ParseResult parsed) => parsed.GetValue(ClusterArgument) ?? parsed.GetValue(Cluster);

    /// <summary>An option for a whole number from 1 to <paramref name="most"/>.</summary>
    public static Option<int?> Number(string name, string unit, int most, string description)
    {
        var option = new Option<int?>(name) { Description = description, HelpName = unit };
        option.CustomParser = result =>
        {
            if (!int.TryParse(result.Tokens[0].Value, provider: null, out var number) || number < 1 || number > most)
                result.AddError($"{name} takes a whole number from 1 to {most}, not '{result.Tokens[0].Value}'.");
            return number;
        };
        return option;
    }
}
