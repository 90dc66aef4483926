using System.CommandLine;
using ClusterPortal.Agent.Host.Cli.Ipvsadm;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>ipvs</c>: the kernel's table in ipvsadm's options and layouts. It needs no running agent.</summary>
internal static class IpvsCommands
{
    private const string ServiceOptions = "-t|-u|--sctp-service ADDRESS:PORT or -f MARK [-6]";

    public static Command Build() => new("ipvs", "Show and change the kernel's IPVS table. ipvsadm's own syntax works too: ipvs -Ln.")
    {
        List(),
        Verb("save", "--save", "Print the table as rules. [-n]"),
        Restore(),
        new Command("add", "Add a service, a real server or a sync daemon.")
        {
            Verb("service", "--add-service", $"{ServiceOptions} [-s SCHEDULER] [-p SECONDS] [-M MASK] [--pe sip] [-b FLAGS] [-o]"),
            Verb("server", "--add-server", $"{ServiceOptions} -r ADDRESS:PORT [-g|-i|-m] [-w WEIGHT] [-x UPPER] [-y LOWER] [--tun-type ipip|gue|gre ...]"),
            Verb("daemon", "--start-daemon", "master|backup [--mcast-interface NAME] [--syncid ID] [--sync-maxlen BYTES] [--mcast-group ADDRESS] [--mcast-port PORT] [--mcast-ttl TTL]"),
        },
        new Command("edit", "Change a service or a real server.")
        {
            Verb("service", "--edit-service", "As \"add service\"."),
            Verb("server", "--edit-server", "As \"add server\"."),
        },
        new Command("delete", "Delete a service, a real server or a sync daemon.")
        {
            Verb("service", "--delete-service", ServiceOptions),
            Verb("server", "--delete-server", ServiceOptions + " -r ADDRESS:PORT"),
            Verb("daemon", "--stop-daemon", "master|backup"),
        },
        Verb("zero", "--zero", $"Set the counters of a service, or of all, to zero. [{ServiceOptions}]"),
        Verb("set", "--set", "Set the connection timeouts TCP TCPFIN UDP, in seconds; 0 leaves one unchanged."),
        Verb("clear", "--clear", "Delete every service."),
    };

    private static Command List()
    {
        var directory = AgentCommandLine.StateDirOption();
        var command = new Command("list", $"List the table, a service, connections (-c), timeouts or daemons. [{ServiceOptions}] [-n] [--stats|--rate|--thresholds|--persistent-conn|--tun-info] [--exact] [--nosort] [-c] [--timeout] [--daemon]")
        {
            directory,
        };
        command.TreatUnmatchedTokensAsErrors = false;
        command.SetAction(parsed =>
        {
            using var kernel = new LinuxKernel();
            if (kernel.Ipvs.Available)
                return Run(kernel.Ipvs, ["--list", .. parsed.UnmatchedTokens]);
            // a simulated table, or an error
            return ControlCommands.Print(parsed.GetRequiredValue(directory), new ControlRequest("ipvs-list"));
        });
        return command;
    }

    private static Command Restore()
    {
        var command = new Command("restore", "Replace the table with the rules on standard input. Only differences are applied, so other connections continue.");
        command.SetAction(_ =>
        {
            var (wanted, errors) = IpvsadmRestore.Read(Console.In.ReadToEnd(), SystemNames.Address, SystemNames.Port);
            if (errors.Count > 0)
                throw new AgentException("Nothing was changed:\n" + string.Join('\n', errors));
            using var kernel = new LinuxKernel();
            var actual = kernel.Ipvs.Read().Table;
            return Apply(kernel.Ipvs, IpvsDiff.Compute(actual, wanted, actual.Services.Select(s => s.Service.Key).ToHashSet()));
        });
        return command;
    }

    private static Command Verb(string name, string option, string description)
    {
        var command = new Command(name, description) { TreatUnmatchedTokensAsErrors = false };
        command.SetAction(parsed =>
        {
            using var kernel = new LinuxKernel();
            return Run(kernel.Ipvs, [option, .. parsed.UnmatchedTokens]);
        });
        return command;
    }

    private static int Run(IIpvs ipvs, IReadOnlyList<string> words)
    {
        var (command, errors) = IpvsadmArguments.Read(words, SystemNames.Address, SystemNames.Port);
        if (command is null || errors.Count > 0)
            throw new AgentException(string.Join('\n', errors), ExitCodes.Usage);
        try
        {
            IpvsActions.CarryOut(ipvs, command, Console.Out);
            if (command.Verb == IpvsadmVerb.StartDaemon)
                Compare(ipvs, command.Daemon!);
            return ExitCodes.Ok;
        }
        catch (KernelException e)
        {
            throw new AgentException(e.Message, e);
        }
    }

    /// <summary>Kernels adjust some settings of a daemon and pass over those they do not know: that is said.</summary>
    private static void Compare(IIpvs ipvs, IpvsSyncDaemon daemon)
    {
        if (ipvs.SyncDaemons().FirstOrDefault(d => d.State == daemon.State) is { } kept && !daemon.IsMetBy(kept))
            Console.Error.Write("The kernel stored it differently: " + IpvsadmTools.Daemons([kept]));
    }

    private static int Apply(IIpvs ipvs, IReadOnlyList<IpvsOperation> operations)
    {
        var refusals = ipvs.Apply(operations);
        return refusals.Count == 0 ? ExitCodes.Ok : throw new AgentException(string.Join('\n', refusals.Select(r => r.Reason.Message)));
    }
}
