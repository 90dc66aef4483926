using System.CommandLine;
using System.Globalization;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Platform.Storage;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Topology;
using Command = System.CommandLine.Command;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>For a script condition: runs an OCF agent that only measures, such as ping, and judges the attribute that it sets.</summary>
internal static class OcfCheckCommand
{
    private const string Recorder = """
        #!/bin/sh
        # Written by clusterportal-agent. Passes the value of an attribute to ocf-check.
        for word; do
            case ${option:-} in -v | -U | -B | --update | --update-both) printf '%s\n' "$word" >"${HA_RSCTMP:?}/value" ;; esac
            option=$word
        done

        """;

    /// <summary>ping derives its default timeout from this. The limit itself is the condition's, and arrives as SIGTERM.</summary>
    private static readonly TimeSpan Announced = TimeSpan.FromSeconds(20);

    public static Command Create()
    {
        var agent = new Argument<string>("agent") { Description = "The OCF agent." }
            .AcceptOnlyFromAmong("pacemaker:ping", "heartbeat:ethmonitor");
        var parameters = new Argument<string[]>("parameters") { Description = "As name=value.", Arity = ArgumentArity.ZeroOrMore };
        var minimum = new Option<long>("--min") { Description = "The lowest value that passes.", DefaultValueFactory = _ => 1 };
        var directory = AgentCommandLine.StateDirOption();
        var command = new Command("ocf-check", "Run an OCF agent once as a condition. It passes if the agent's attribute is high enough.")
        {
            agent, parameters, minimum, directory,
        };
        command.SetAction(parsed =>
        {
            var tools = Path.Combine(StateDirectory.Open(parsed.GetRequiredValue(directory)).ToolFolder, "check");
            var value = Measure(ResourceOf(parsed.GetRequiredValue(agent).Split(':'), parsed.GetValue(parameters) ?? []), tools);
            Console.Out.WriteLine($"{parsed.GetValue(agent)} reports {value}");
            return value >= parsed.GetValue(minimum) ? 0 : 1;
        });
        return command;
    }

    private static OcfResource ResourceOf(string[] agent, string[] pairs)
    {
        var parameters = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var pair in pairs.Select(pair => pair.Split('=', 2)))
            parameters[pair[0]] = pair is [not "", var value] ? value : throw new AgentException($"Write \"{pair[0]}\" as name=value.");
        return new() { Name = "check", Provider = agent[0], Type = agent[1], Parameters = parameters };
    }

    /// <summary>A start measures once. With its state in a folder of its own, it needs no stop.</summary>
    private static long Measure(OcfResource resource, string tools)
    {
        using var stop = new StopSignals();
        ScriptFiles.Install(tools, ["attrd_updater"], Recorder);
        var folder = Directory.CreateDirectory($"/run/clusterportal-check/{Environment.ProcessId}").FullName;
        try
        {
            File.Delete(folder + "/value");
            var call = OcfAgent.Call(
                resource, KindSurroundings.DefaultOcfRoot, Environment.MachineName, nodes: 1, new("start", Announced, default));
            var environment = call.Environment.ToDictionary(StringComparer.Ordinal);
            foreach (var (name, value) in OcfAgent.ToolsIn(tools).Concat([("HA_RSCTMP", folder), ("HA_VARRUN", folder)]))
                environment[name] = value;
            var end = ProgramRun.Run(call with { Environment = environment }, Timeout.InfiniteTimeSpan, stop.Token);
            return end.Ok && long.TryParse(AtomicFile.ReadText(folder + "/value"), CultureInfo.InvariantCulture, out var number) ? number
                : throw new AgentException($"{call} has failed or set no attribute: {end.Reason}");
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
