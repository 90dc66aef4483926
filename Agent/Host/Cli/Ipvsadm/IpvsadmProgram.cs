using System.Runtime.InteropServices;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Formats.Ipvsadm;

namespace ClusterPortal.Agent.Host.Cli.Ipvsadm;

/// <summary>Stands in for ipvsadm(8) in scripts: its syntax, its output and its exit codes.</summary>
internal sealed class IpvsadmProgram(string name, IIpvs ipvs, TextReader input, TextWriter output, TextWriter errors)
{
    private const string Usage = """
        Usage, where SERVICE is -t|-u|--sctp-service ADDRESS:PORT or -f MARK [-6]:
          ipvsadm -A|-E SERVICE [-s SCHEDULER] [-p [SECONDS]] [-M MASK] [--pe ENGINE] [-b FLAGS] [-o]
          ipvsadm -a|-e SERVICE -r ADDRESS[:PORT] [-g|-i|-m] [-w WEIGHT] [-x UPPER] [-y LOWER] [--tun-type TYPE ...]
          ipvsadm -D SERVICE | -d SERVICE -r ADDRESS[:PORT] | -C | -Z [SERVICE]
          ipvsadm -L [SERVICE|-c|--timeout|--daemon] [-n] [--stats|--rate|--thresholds|--persistent-conn|--tun-info] [--exact] [--nosort]
          ipvsadm -S [-n] | -R
          ipvsadm --set TCP TCPFIN UDP
          ipvsadm --start-daemon master|backup [--mcast-interface NAME] [--syncid ID] ... | --stop-daemon master|backup
        The long options of ipvsadm(8) work too.
        """;

    // asm-generic/errno-base.h and errno.h
    private const int NotPermitted = 1, NoEntry = 2, NoProcess = 3, NoMemory = 12, Exists = 17,
        Invalid = 22, NotSupported = 95, NoFamily = 97;

    /// <summary>Runs the arguments if they are meant for ipvsadm, and returns the exit code; else null.</summary>
    public static int? TryRun(IReadOnlyList<string> arguments)
    {
        var isLink = ProcessImage.CommandLine is [var called, ..] && Path.GetFileName(called) == "ipvsadm";
        if (!isLink && arguments is not (["ipvs"] or ["ipvs", ['-', ..] and not ("-h" or "--help" or "-?"), ..]))
            return null;
        using var kernel = new LinuxKernel();
        var name = isLink ? ProcessImage.CommandLine[0] : "clusterportal-agent ipvs";
        return new IpvsadmProgram(name, kernel.Ipvs, Console.In, Console.Out, Console.Error).Run([.. arguments.Skip(isLink ? 0 : 1)]);
    }

    public int Run(IReadOnlyList<string> arguments)
    {
        if (Unusable() is not { } reason)
            return Line(arguments.Count == 0 ? ["-L"] : arguments, restoring: false).Code;
        errors.WriteLine($"Can't initialize ipvs: {reason}\nAre you sure that IP Virtual Server is built in the kernel or as module?");
        return IpvsadmException.Invalid;
    }

    private static string Refusal(IpvsadmVerb verb, int errno) => (verb, errno) switch
    {
        (IpvsadmVerb.AddService, Exists) => "Service already exists",
        (IpvsadmVerb.AddService or IpvsadmVerb.EditService, NoEntry) => "Scheduler or persistence engine not found",
        (IpvsadmVerb.EditService or IpvsadmVerb.DeleteService or IpvsadmVerb.Zero, NoProcess) => "No such service",
        (IpvsadmVerb.AddServer or IpvsadmVerb.EditServer or IpvsadmVerb.DeleteServer, NoProcess) => "Service not defined",
        (IpvsadmVerb.AddServer, Exists) => "Destination already exists",
        (IpvsadmVerb.EditServer or IpvsadmVerb.DeleteServer, NoEntry) => "No such destination",
        (IpvsadmVerb.StartDaemon, Exists) => "Daemon has already run",
        (IpvsadmVerb.StopDaemon, NoProcess) => "No daemon is running",
        (_, NotPermitted) => "Permission denied (you must be root)",
        (_, Invalid) => "Invalid operation.  Possibly wrong module version, address not unicast, ...",
        (_, NoMemory) => "Memory allocation problem",
        (_, NotSupported) => "Operation not supported with IPv6",
        (_, NoFamily) => "Operation not supported with specified address family",
        _ => Marshal.GetPInvokeErrorMessage(errno),
    };

    private string? Unusable()
    {
        try
        {
            if (ipvs.Available)
                return null;
            return ipvs.Denial is { } denial ? Refusal(IpvsadmVerb.Other, denial.Errno) : "Protocol not available";
        }
        catch (KernelException e)
        {
            return Refusal(IpvsadmVerb.Other, e.Errno);
        }
    }

    /// <returns>Fatal: ipvsadm would read no further line.</returns>
    private (int Code, bool Fatal) Line(IReadOnlyList<string> words, bool restoring)
    {
        try
        {
            var command = IpvsadmLine.Parse(name, words, SystemNames.Address, SystemNames.Port);
            if (command.Option != "restore")
                return (CarryOut(command), false);
            return restoring ? throw IpvsadmException.TryHelp(name) : (Restore(), false);
        }
        catch (IpvsadmException e)
        {
            errors.WriteLine(e.Message);
            return (e.ExitCode, e.ExitCode != IpvsadmException.Refused || e.Message == IpvsadmException.TryHelp(name).Message);
        }
    }

    /// <summary>The exit code is ipvsadm's: that of the line at which it would have stopped, or else of the last line.</summary>
    private int Restore()
    {
        (int Code, bool Fatal) result = (ExitCodes.Ok, false);
        while (input.ReadLine() is { } line)
        {
            string[] words = [.. line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries).Where(word => word != "ipvsadm")];
            if (words is [] or [['#', ..], ..])
                continue;
            var next = Line(words, restoring: true);
            result = result.Fatal ? result : next;
        }

        return result.Code;
    }

    private int CarryOut(IpvsadmCommand command)
    {
        try
        {
            if (command.Option is "help" or "version")
                output.WriteLine($"ipvsadm v1.31 (clusterportal-agent {AgentVersion.Text} and IPVS v{ipvs.Info().Version})");
            else
                IpvsActions.CarryOut(ipvs, command, output);
            if (command.Option == "help")
                output.WriteLine(Usage);
            return ExitCodes.Ok;
        }
        catch (KernelException e)
        {
            throw new IpvsadmException(Refusal(command.Verb, e.Errno), IpvsadmException.Refused);
        }
        catch (AgentException)
        {
            throw new IpvsadmException("No such service", IpvsadmException.NotFound);
        }
    }
}
