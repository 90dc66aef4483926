using System.CommandLine;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>What the commands that change the topology have in common.</summary>
internal static class ChangeVerbs
{
    public static readonly Argument<long?> RollbackRevision = new("revision")
    {
        Description = "The revision to restore; \"get revisions\" lists them. Default: the previous one that did no harm.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static Command Plan() => new("plan", "Validate a topology file and show what apply would stop, restart, move and change.")
    {
        Flags.File, Flags.CheckPlan, Flags.Allow, Flags.AllWarnings,
    };

    public static Command Apply() => WithOptions(
        new("apply", "Change a cluster to match a topology file. A portal also creates it. An unchanged file changes nothing.")
        {
            Flags.File,
        });

    public static Command Rollback() => WithOptions(new("rollback", "Restore an earlier topology as a new revision.") { RollbackRevision });

    public static Command WithOptions(Command command)
    {
        Option[] options =
        [
            Flags.DryRun, Flags.Trial, Flags.Reason, Flags.Yes, Flags.Allow, Flags.AllWarnings, Flags.NoWait, Flags.Timeout, Flags.Without,
        ];
        Array.ForEach(options, command.Add);
        return command;
    }

    /// <param name="target">The revision that a rollback without a number has chosen instead of the previous one.</param>
    public static string SkipNote(long target) => $"Note: This restores revision {target}, because the next one did harm and was undone.";

    /// <param name="result">created, changed or unchanged.</param>
    public static string ResultLine(string cluster, string result, long revision) => $"Cluster {cluster} {result}: revision {revision}.";

    public static bool IsDryRun(ParseResult args) => args.CommandResult.Command.Name == "plan" || args.GetValue(Flags.DryRun);
}
