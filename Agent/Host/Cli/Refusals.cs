using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>Gives a planner's refusal on a node the exit code that it has through a portal.</summary>
internal static class Refusals
{
    public static CliException Of(PortalError error) => new(error.Code switch
    {
        Codes.Invalid => ExitCode.Invalid,
        Codes.NotFound => ExitCode.NotFound,
        Codes.Conflict => ExitCode.Conflict,
        Codes.Unreachable => ExitCode.Unreachable,
        _ => ExitCode.Failed,
    }, error.Message);
}
