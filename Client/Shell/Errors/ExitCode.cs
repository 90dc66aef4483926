namespace ClusterPortal.Client.Shell.Errors;

/// <summary>Scripts rely on these numbers; docs/cli.md lists them.</summary>
internal enum ExitCode
{
    Ok = 0,
    Failed = 1,
    Usage = 2,
    Unreachable = 3,
    Invalid = 4,
    Denied = 5,
    NotFound = 6,
    Conflict = 7,
    TimedOut = 8,
    Unhealthy = 9,
    WouldChange = 10,
    Interrupted = 130,
    PipeClosed = 141,
}
