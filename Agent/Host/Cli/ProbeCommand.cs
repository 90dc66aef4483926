using System.CommandLine;
using System.CommandLine.Parsing;
using ClusterPortal.Agent.Core.Signals;
using ClusterPortal.Agent.Host.Daemon.Settings;
using ClusterPortal.Agent.Host.Health.Probing;
using ClusterPortal.Agent.Host.Health.Verification;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux.Reach;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>probe</c>: a client that measures what clients see.</summary>
internal static class ProbeCommand
{
    public static Command Build(TimeProvider time)
    {
        var (directory, config) = (AgentCommandLine.StateDirOption(), SettingsOption.Create());
        var target = new Option<Uri>("--target")
        {
            Description = "A URL whose downtime is measured, e.g. http://192.168.2.254/lvs_testpage.html",
            CustomParser = ParseTarget,
            HelpName = "url",
        };
        var interval = new Option<int>("--interval-ms") { Description = "Milliseconds between requests, 1 to 60,000.", DefaultValueFactory = _ => 20 };
        interval.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<int>() is < 1 or > 60_000)
                result.AddError("--interval-ms must be 1 to 60000.");
        });
        var command = new Command("probe", "Test the cluster's VIPs as a client, and report the results and downtime to the portal.")
        {
            directory, config, target, interval,
        };
        command.SetAction(async (parsed, _) =>
        {
            using var stop = new StopSignals();
            var settings = SettingsOption.ReadAndReport(parsed.GetValue(config), parsed.GetRequiredValue(directory));
            await RunAsync(parsed.GetRequiredValue(directory), settings, parsed.GetValue(target),
                TimeSpan.FromMilliseconds(parsed.GetValue(interval)), time, stop.Token);
            return ExitCodes.Ok;
        });
        return command;
    }

    private static Uri? ParseTarget(ArgumentResult result)
    {
        if (Uri.TryCreate(result.Tokens[0].Value, UriKind.Absolute, out var target) && target.Scheme == Uri.UriSchemeHttp)
            return target;
        result.AddError($"--target must be an address such as http://192.168.2.254/, not \"{result.Tokens[0].Value}\".");
        return null;
    }

    private static async Task RunAsync(
        string directory, AgentSettings settings, Uri? target, TimeSpan interval, TimeProvider time, CancellationToken stop)
    {
        var state = StateDirectory.Open(directory);
        var identity = state.ReadIdentity() ?? throw AgentStart.NotEnrolled(state);
        using var loggers = AgentLogging.Create(time);
        using var key = state.ReadKey() ?? throw AgentStart.NotEnrolled(state);
        using var events = new EventLog(() => EventSpool.Open(state.EventsFolder), new HybridClock(time), time, loggers.CreateLogger("event"));
        events.Open();
        var incarnation = AgentStart.NewIncarnation();
        var signals = new SignalLog(identity.Node, incarnation.ToString("x16", provider: null), events);
        using var probe = target is null ? null : new ClientProbe(target, interval, events) { Signals = signals };
        using var disk = new Worker("disk");
        using var verifier =
            new VipVerifier(identity.Node, new LinuxVipClient(), new(state, disk), time, () => { }, loggers.CreateLogger<VipVerifier>());
        events.Emit(EventKind.AgentStarted, EventSeverity.Info, ("version", AgentVersion.Text), ("incarnation", incarnation.ToString("x16", provider: null)));
        var duties = new ProbeDuties(identity, incarnation.ToString("x16", provider: null), probe, verifier, time);
        probe?.Start();
        SystemdNotify.Ready("probing " + (target?.ToString() ?? "the VIPs"));
        var forPortal = new PortalDuties(duties, duties, duties) { SetTargets = duties.SetTargets, Signals = signals };
        var link = SettingsOption.PortalOf(settings, state, identity) is { } portal
            ? new PortalLink(identity, portal, key, events, forPortal, loggers, time).RunAsync(stop)
            : Task.CompletedTask;
        await Task.Delay(Timeout.InfiniteTimeSpan, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        SystemdNotify.Stopping();
        await link;
    }
}
