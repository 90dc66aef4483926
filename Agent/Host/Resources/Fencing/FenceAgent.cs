using System.Globalization;
using System.Text;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Fencing;

/// <summary>
/// A fence agent of the distribution's fence-agents, run as it is (ClusterLabs, FenceAgentAPI.md): everything goes to it as name=value on
/// standard input, so no secret stands among a program's arguments.
/// </summary>
internal sealed class FenceAgent(FenceDevice device, CancellationToken cancellation)
{
    private const int StatusOn = 0;
    private const int StatusOff = 2;

    /// <summary>The limits of the agents' library, as short as 3 s. It ignores them under Pacemaker, so devices rely on that.</summary>
    private static readonly string[] OwnTimeouts = ["power_timeout", "login_timeout", "shell_timeout"];

    private readonly TimeSpan _longest = TimeSpan.FromMilliseconds(device.TimeoutMs);

    public FenceDevice Device => device;

    public FenceAbilities Abilities { get; } = new(device, MetadataCache.OfFence(device.Agent, cancellation).Metadata);

    /// <summary>Null, or why the action failed.</summary>
    /// <param name="method">Replaces the device's parameter of that name.</param>
    public Sentence? Do(string action, string node, string? method = null)
    {
        var end = Run(action, node, method);
        return end.Ok ? null : (Sentence)$"{action}: {Words(end)}";
    }

    /// <summary>Switches the node on or off, and asks for the status where the agent has one. Null, or why it failed.</summary>
    public Sentence? Switch(string node, bool on)
    {
        var refusal = Do(on ? "on" : "off", node);
        if (refusal is not null || !Abilities.Has("status") || IsOn(node, out refusal) is not { } isOn || isOn == on)
            return refusal;
        return on
            ? (Sentence)$"the fence agent reported success, but the status is still off"
            : (Sentence)$"the fence agent reported success, but the status is still on";
    }

    /// <summary>Starts a node that this device has switched off. Null, or why it stays off.</summary>
    public Sentence? Restart(string node)
    {
        if (!Abilities.StartsByReboot)
            return Do("on", node);
        // Another power supply may have started it already, and reboot would interrupt that.
        if (IsOn(node, out var refusal) != false)
            return refusal;
        if (Do("reboot", node, Abilities.HasOnOffMethod ? "onoff" : null) is { } failure)
            return failure;
        return IsOn(node, out refusal) == false
            ? (Sentence)$"the fence agent reported success, but the status is still off"
            : refusal;
    }

    /// <summary>What the device says of the node; null, with the reason, if it does not answer.</summary>
    public bool? IsOn(string node, out Sentence? refusal)
    {
        var end = Run("status", node);
        refusal = end.ExitCode is StatusOn or StatusOff ? null : (Sentence)$"status: {Words(end)}";
        return refusal is null ? end.ExitCode == StatusOn : null;
    }

    /// <summary>Null if the device answers, or why it does not. Switches nothing.</summary>
    public Sentence? Check(string node)
    {
        if (Abilities.HealthCheck is not "status")
            return Abilities.HealthCheck is { } action ? Do(action, node) : null;
        IsOn(node, out var refusal);
        return refusal;
    }

    private ProgramEnd Run(string action, string node, string? method = null)
    {
        var input = new StringBuilder();
        foreach (var (name, value) in Parameters(node))
        {
            // The topology's rules refuse this too; a second line could name another action or another plug.
            if ((name + value).Any(char.IsControl) || name.Contains('=', StringComparison.Ordinal))
                return new ProgramEnd(null, "", "",
                    $"The parameter {name} holds a line break, another control character, or = in its name.");
            input.Append(name).Append('=').Append(value).Append('\n');
        }

        // The last line of a name wins.
        if (method is not null)
            input.Append("method=").Append(method).Append('\n');
        input.Append("action=").Append(action).Append('\n');
        return ProgramRun.Run(new ProgramCall(device.Agent) { Input = input.ToString() }, _longest, cancellation);
    }

    /// <summary>pcmk_* parameters were for Pacemaker; the node goes as plug unless the parameters name one.</summary>
    private IEnumerable<KeyValuePair<string, string>> Parameters(string node)
    {
        var parameters = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in device.Parameters)
        {
            if (!name.StartsWith("pcmk_", StringComparison.Ordinal) && !FenceParameters.OverridesAction(name))
                parameters[name.Trim().Replace('-', '_')] = value;
        }

        DisableOwnTimeouts(parameters);
        AddPlug(parameters, node);
        // As under Pacemaker, it goes to every agent, except that fence_pve takes it for the name of the hypervisor.
        if (!Abilities.Lists("node_name"))
        {
            var hasPlug = Abilities.Accepts("plug") || Abilities.Accepts("port");
            parameters.TryAdd("nodename", hasPlug ? node : device.Plugs.GetValueOrDefault(node, node));
        }

        return parameters.Where(p => p.Key == "nodename" || Abilities.Accepts(p.Key));
    }

    /// <summary>
    /// disable_timeout would override a limit that the device sets, so then the others keep their defaults: the library does not take 0
    /// for "none" everywhere, and some agents sleep for the whole limit. Only fence_sbd must be able to wait out its msgwait.
    /// </summary>
    private void DisableOwnTimeouts(Dictionary<string, string> parameters)
    {
        if (parameters.ContainsKey("disable_timeout"))
            return;
        if (Abilities.Lists("disable_timeout") && !Array.Exists(OwnTimeouts, parameters.ContainsKey))
            parameters["disable_timeout"] = "true";
        else if (Path.GetFileName(device.Agent) == "fence_sbd")
            parameters.TryAdd("power_timeout", Math.Ceiling(_longest.TotalSeconds).ToString(CultureInfo.InvariantCulture));
    }

    private void AddPlug(Dictionary<string, string> parameters, string node)
    {
        var name = device.PlugParameter?.Replace('-', '_') ?? (!Abilities.Accepts("plug") && Abilities.Accepts("port") ? "port" : "plug");
        if (name == "none")
            return;
        // port is the older name of plug, and whichever comes last overrides the other.
        var isPlug = name is "plug" or "port";
        if (device.Plugs.TryGetValue(node, out var plug))
        {
            if (isPlug)
                parameters.Remove(name == "plug" ? "port" : "plug");
            parameters[name] = plug;
        }
        else if (!isPlug || !parameters.ContainsKey("port"))
        {
            parameters.TryAdd(name, isPlug ? parameters.GetValueOrDefault("plug", node) : node);
        }
    }

    /// <summary>What the agent said, without any of its secrets.</summary>
    private Sentence Words(ProgramEnd end)
    {
        var reason = end.Trouble is not null || end.Said.Length > 0 ? end.Reason : $"exit code {end.ExitCode}";
        var said = reason.ToString();
        said = Redactor.Of(new ClusterTopology { Name = "", FenceDevices = [device] }).Clean(said); // the loop adds the shortest ones
        foreach (var (name, value) in device.Parameters)
        {
            if ((Secrets.IsSecret(name) || device.SecretParameters?.Contains(name, StringComparer.Ordinal) == true) && value.Length > 0)
                said = said.Replace(value, "***", StringComparison.Ordinal);
        }

        return said == reason.ToString() ? reason : Sentence.Verbatim(said);
    }
}
