using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Makes fence devices of stonith resources.</summary>
internal sealed class FenceImport(ImportContext context, ClusterOptions options, ClusterNodes nodes)
{
    private const int LongestDelayMs = 600_000;

    private readonly bool _clusterWantsOff = StaysOff(options.Properties.Pair("fencing-action", "stonith-action"));
    private readonly int _timeoutMs = options.Properties.Duration("fencing-timeout", "stonith-timeout") ?? 60_000;

    /// <returns>Null if Pacemaker did not use it, or if it cannot work here.</returns>
    public FenceDevice? Of(Primitive primitive, string name)
    {
        if (!options.Fencing || primitive.Role is "stopped")
        {
            primitive.Element.Drop($"{primitive.Id} is not imported, because it or all fencing is disabled in Pacemaker.");
            return null;
        }

        if (FencePlugins.Translate(context, primitive, name) is not { } device)
            return null;
        device = WithAction(WithTimes(WithNodes(device, primitive), primitive.Parameters), primitive);
        primitive.Parameters.Ignore(
            "pcmk_action_limit pcmk_monitor_action pcmk_monitor_timeout pcmk_monitor_retries pcmk_list_action pcmk_list_timeout "
            + "pcmk_list_retries pcmk_status_action pcmk_status_timeout pcmk_status_retries priority",
            $"It tunes Pacemaker's own daemons.");
        primitive.Element.Translated(
            $"Fence device {name} "
                + $"({device.Agent}){(device.Nodes.Count > 0 ? (Sentence)$" for {string.Join(", ", device.Nodes)}" : null)}. "
            + $"The portal never displays its passwords.");
        if (AgentSupport.OfFence(device) is { } unsupported)
            primitive.Element.Warn(unsupported);
        return device;
    }

    private static bool StaysOff(CibElement? action)
    {
        if (action is null || FenceParameters.Plain(action.Value) is "reboot")
            return false;
        if (FenceParameters.Plain(action.Value) is "off" or "poweroff")
            action.Applied($"Fenced nodes stay off.");
        else
            action.Warn($"{action.Name} must be reboot or off. Fenced nodes stay off.");
        return true;
    }

    private FenceDevice WithNodes(FenceDevice device, Primitive primitive)
    {
        var values = primitive.Parameters;
        var map = FenceHosts.Entries(values["pcmk_host_map"], isMap: true).ToList();
        var named = FenceHosts.Entries(values["pcmk_host_list"], isMap: false).Concat(map)
            .Select(e => e.Node).Concat(device.Nodes).ToList();
        foreach (var host in named.Where(h => nodes.FindHost(h) is null))
            primitive.Element.Warn($"{host} is not a node of the cluster, and is skipped.");
        var targets = named.Select(nodes.FindHost).OfType<string>().Distinct(StringComparer.Ordinal).ToList();
        if (values["pcmk_host_check"] is "none" || named.Count == 0)
            targets = Unlisted(device, primitive);
        var plugs = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (host, plug) in map.Where(e => nodes.FindHost(e.Node) is not null))
            plugs[nodes.FindHost(host)!] = plug;
        device = device with { Nodes = targets, Plugs = plugs, PlugParameter = values["pcmk_host_argument"] };
        if (device.Agent is not "fence_scsi" || device.Parameters.ContainsKey("key"))
            return device;
        primitive.Element.Warn(
            $"fence_scsi gets new reservation keys, as corosync made the old ones. Clear those from the disks at the cut-over.");
        foreach (var node in targets)
            plugs[node] = (nodes.Names.IndexOf(node) + 1).ToString("x", CultureInfo.InvariantCulture);
        return device with { PlugParameter = "key" };
    }

    /// <summary>Pacemaker asks such a device which nodes it can fence.</summary>
    private List<string> Unlisted(FenceDevice device, Primitive primitive)
    {
        var plug = device.Parameters.GetValueOrDefault("plug") ?? device.Parameters.GetValueOrDefault("port");
        if (plug is not null && nodes.FindHost(plug) is { } only)
            return [only];
        // These switch one machine whatever node they are asked for. Used for another node, they would report a fencing that never was.
        if (plug is not null || device.Agent.Split('_').ElementAtOrDefault(1) is "ipmilan" or "ipmilanplus" or "idrac" or "drac" or "imm"
            or "redfish" or "amt" or "rsa" or "rsb" or "alom" or ['i', 'l', 'o', ..])
        {
            var answer = context.Ask($"node.{primitive.Id}", ImportQuestionKind.Text, $"Which node does {primitive.Id} fence?",
                required: false, choices: nodes.Names);
            if (answer is null)
                primitive.Element.Warn(
                    $"{primitive.Id} does not say which node it fences, so it fences none. Give the answer node.{primitive.Id}.");
            return answer is null ? [] : [answer];
        }

        if (primitive.Parameters["pcmk_host_check"] is not "none")
            primitive.Element.Warn($"{primitive.Id} lists no nodes, so it is used for all of them. Check that it knows each by its name.");
        return [.. nodes.Names];
    }

    private FenceDevice WithTimes(FenceDevice device, CibSettings values)
    {
        var perNode = new SortedDictionary<string, int>(StringComparer.Ordinal);
        foreach (var (host, time) in FenceHosts.Entries(values["pcmk_delay_base"], isMap: true))
        {
            if (nodes.FindHost(host) is { } node && device.Nodes.Contains(node, StringComparer.Ordinal)
                && CibValues.Milliseconds(time) is { } ms)
                perNode[node] = Math.Min(ms, LongestDelayMs);
            else
                values.Pair("pcmk_delay_base")!.Warn($"{host} is not a node of the cluster, and is skipped.");
        }

        var isMap = values["pcmk_delay_base"].AsSpan().ContainsAny(':', '=');
        var delay = Math.Min(isMap ? 0 : values.Duration("pcmk_delay_base") ?? 0, LongestDelayMs);
        var most = Math.Min(values.Duration("pcmk_delay_max") ?? 0, LongestDelayMs);
        int?[] timeouts =
            [values.Duration("pcmk_reboot_timeout"), values.Duration("pcmk_off_timeout"), values.Duration("pcmk_on_timeout")];
        int?[] retries = [values.Score("pcmk_reboot_retries"), values.Score("pcmk_off_retries"), values.Score("pcmk_on_retries")];
        return device with
        {
            DelayMs = most > 0 ? Math.Min(delay, most) : delay,
            NodeDelaysMs = perNode.Count > 0 ? perNode : null,
            RandomDelayMs = most > delay ? most - delay : null,
            TimeoutMs = Math.Clamp(timeouts.Max() ?? values.Duration("stonith-timeout") ?? _timeoutMs, 1_000, 3_600_000),
            Attempts = Math.Clamp(retries.Max() ?? 2, 1, 10),
        };
    }

    /// <summary>As in Pacemaker, pcmk_reboot_action outranks a parameter named action.</summary>
    private FenceDevice WithAction(FenceDevice device, Primitive primitive)
    {
        var values = primitive.Parameters;
        var unfence = (primitive.Meta["provides"] ?? values["provides"]) is "unfencing" || FenceParameters.NeedsUnfencing(device.Agent);
        var asked = values.Names.Where(FenceParameters.OverridesAction).ToDictionary(n => n, n => values[n]!, StringComparer.Ordinal);
        var reboot = values["pcmk_reboot_action"] is { } given ? FenceParameters.Plain(given)
            : FenceParameters.AskToStayOff(asked) ? "off" : "reboot";
        var off = FenceParameters.Plain(values["pcmk_off_action"] ?? "off");
        values.Accept("pcmk_on_action", "on");
        var staysOff = _clusterWantsOff || unfence || FenceParameters.IsFabric(device) || reboot is not "reboot";
        foreach (var name in asked.Keys)
            values.Pair(name)!.Translated(
                $"{name} is not sent to the fence agent. The device's action is {(staysOff ? "off" : "reboot")}.");
        var sent = _clusterWantsOff ? off : reboot;
        var special = sent is "off" or "poweroff" || (sent is "reboot" && !_clusterWantsOff) ? null : sent;
        if (special is not null && FenceParameters.IsHarmless(special))
        {
            primitive.Element.Warn($"The action {special} fences nothing. {primitive.Id} now really switches the node off.");
            special = null;
        }

        if (FenceParameters.BlocksNetwork(device))
            primitive.Element.Translated($"{primitive.Id} blocks the network of a node that may still run, so its action is off.");
        else if (FenceParameters.IsFabric(device) && !unfence)
            primitive.Element.Translated($"A fenced node stays fenced until an operator runs the fence agent's on action.");
        return device with
        {
            Action = staysOff ? FenceAction.Off : FenceAction.Reboot,
            Unfence = unfence ? true : null,
            AgentAction = special,
        };
    }
}
