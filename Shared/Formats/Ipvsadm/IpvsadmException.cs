namespace ClusterPortal.Shared.Formats.Ipvsadm;

/// <summary>A command line that ipvsadm refuses, with its message and exit code. Scripts test both.</summary>
public sealed class IpvsadmException(string message, int exitCode = IpvsadmException.Invalid) : Exception(message)
{
    /// <summary>A listing of something that is not there.</summary>
    public const int NotFound = 1;

    /// <summary>A known option with a wrong value, or in a wrong combination.</summary>
    public const int Invalid = 2;

    /// <summary>An unknown option, or the kernel refused.</summary>
    public const int Refused = 255;

    public int ExitCode { get; } = exitCode;

    /// <summary>The line does not begin with a command.</summary>
    public static IpvsadmException TryHelp(string program) =>
        new($"Try `{program} -h' or '{program} --help' for more information.", Refused);
}
