namespace ClusterPortal.Shared.Contracts;

/// <summary>The steps of the agent's command <see cref="Verb"/>. Repeating one does no harm.</summary>
public static class CutOverStep
{
    public const string Verb = "cut-over";

    /// <summary>Looks at the host now.</summary>
    public const string Inspect = "inspect";

    /// <summary>Reads the predecessor's configuration files.</summary>
    public const string Collect = "collect";

    /// <summary>Runs the conditions that could rule this node out, and acts on none.</summary>
    public const string Rehearse = "rehearse";

    /// <summary>Does all that is slow while the predecessor still runs: disables its units and puts Pacemaker into maintenance.</summary>
    public const string Prepare = "prepare";

    /// <summary>Ends the predecessor without letting it release anything.</summary>
    public const string Retire = "retire";

    /// <summary>Joins the cluster with what runs. A node that runs nothing stays on standby until it hears the command's peers.</summary>
    public const string Adopt = "adopt";

    /// <summary>Leaves the cluster and observes again. Addresses, table and services stay.</summary>
    public const string Release = "release";

    /// <summary>Enables and starts the predecessor again.</summary>
    public const string Restore = "restore";

    /// <summary>After all nodes are restored: ends Pacemaker's maintenance, and completes the hand-back.</summary>
    public const string Resume = "resume";

    /// <summary>Lets the next take-over or hand-back begin at once.</summary>
    public const string End = "end";
}
