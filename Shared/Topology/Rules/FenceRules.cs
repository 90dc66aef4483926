namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>Fence devices and their levels.</summary>
internal static class FenceRules
{
    private const int LongestDelayMs = 600_000;

    public static void Check(ClusterTopology topology, Findings findings)
    {
        Names.Each("/fenceDevices", topology.FenceDevices.Select(d => d.Name), $"fence device", findings);
        foreach (var (i, device) in topology.FenceDevices.Index())
        {
            Device(topology, device, $"/fenceDevices/{i}", findings);
            Options(device, $"/fenceDevices/{i}", findings);
            Use(topology, device, $"/fenceDevices/{i}", findings);
        }

        var levels = topology.FenceLevels ?? [];
        Names.Each("/fenceLevels", levels.Select(l => l.Name), $"fence level", findings);
        foreach (var (i, level) in levels.Index())
            Level(topology, level, $"/fenceLevels/{i}", findings);
    }

    private static void Device(ClusterTopology topology, FenceDevice device, string at, Findings findings)
    {
        if (!device.Agent.StartsWith("fence_", StringComparison.Ordinal)
            || !device.Agent.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '_' or '-'))
            findings.Error(at + "/agent", "not-a-fence-agent",
                $"\"{device.Agent}\" is not a valid fence agent. An example is fence_ipmilan.");
        if (device.Nodes.Count == 0)
            findings.Warning(at + "/nodes", "fences-nobody", $"The fence device {device.Name} names no node that it can fence.");
        findings.Range(at + "/timeoutMs", device.TimeoutMs, 1_000, 3_600_000, " ms");
        findings.SecretParameters(at, device.SecretParameters, device.Parameters);
        findings.Range(at + "/attempts", device.Attempts, 1, 10);
        findings.Range(at + "/delayMs", device.DelayMs, 0, LongestDelayMs, " ms");
        foreach (var name in device.Parameters.Keys.Where(FenceParameters.OverridesAction))
        {
            findings.Warning(JsonPointer.Append(at + "/parameters", name), "fence-action-parameter",
                $"The parameter {name} is never sent to the fence agent, because it would replace the action. "
                    + $"Remove it and set the device's action.");
        }
        if (device.Action is FenceAction.Reboot && FenceParameters.IsFabric(device))
            findings.Warning(at + "/action", "fence-cannot-reboot",
                $"{device.Agent} cannot reboot a node, so a fenced node stays fenced. Set action to off.");
        // Parameters travel to the agent as lines.
        foreach (var (name, value) in device.Parameters.Concat(device.Plugs)
            .Where(p => (p.Key + p.Value).Any(char.IsControl) || p.Key.Contains('=', StringComparison.Ordinal)))
            findings.Error(JsonPointer.Append(at + "/parameters", name), "control-character",
                $"The parameter {name} holds a line break, another control character, or = in its name.");
        foreach (var (i, node) in device.Nodes.Index())
            findings.Known($"{at}/nodes/{i}", node, topology.Nodes.Select(n => n.Name), $"node");
    }

    private static void Options(FenceDevice device, string at, Findings findings)
    {
        if (AgentSupport.OfFence(device) is { } unsupported)
            findings.Warning(at + "/agent", "agent-unsupported", unsupported);
        if (device.Unfence is null && FenceParameters.NeedsUnfencing(device.Agent))
            findings.Warning(at + "/unfence", "unfence-unset",
                $"{device.Agent} works only if each node has registered its key. Set unfence to true, or to false if you register them.");
        findings.Range(at + "/randomDelayMs", device.RandomDelayMs ?? 0, 0, LongestDelayMs, " ms");
        foreach (var (node, delay) in device.NodeDelaysMs?.AsEnumerable() ?? [])
        {
            findings.Range(JsonPointer.Append(at + "/nodeDelaysMs", node), delay, 0, LongestDelayMs, " ms");
            if (!device.Nodes.Contains(node, StringComparer.Ordinal))
                NotListed(JsonPointer.Append(at + "/nodeDelaysMs", node), device.Name, node, findings);
        }

        if (device.PlugParameter is { } name && (!IsWord(name) || FenceParameters.OverridesAction(name)))
            findings.Error(at + "/plugParameter", "name-form", $"\"{name}\" cannot carry the plug. Examples are port, key and none.");
        if (device.AgentAction is { } action && (!IsWord(action) || FenceParameters.IsHarmless(action)))
            findings.Error(at + "/agentAction", "not-a-fence-action",
                $"\"{action}\" does not fence a node. Examples are reboot and diag.");
    }

    private static void Use(ClusterTopology topology, FenceDevice device, string at, Findings findings)
    {
        foreach (var node in device.Nodes.Where(n => topology.Nodes.Any(known => known.Name == n)).Distinct(StringComparer.Ordinal))
        {
            var (used, useless) = findings.Index.LevelsOf(node);
            if (!used.Contains(device.Name) && device.Unfence != true)
                findings.Warning(at + "/nodes", "fence-device-unused",
                    $"{device.Name} is in no fence level of {node}, so it never fences it.");
            else if (useless.Contains(device.Name))
                findings.Warning(at + "/agent", "fences-nothing", FenceParameters.FencesNothing(device.Name));
        }
    }

    private static void Level(ClusterTopology topology, FenceLevel level, string at, Findings findings)
    {
        if (level.Nodes.Count == 0 || level.Devices.Count == 0)
            findings.Error(at, "required", $"The fence level {level.Name} needs at least one node and one device.");
        foreach (var (i, node) in level.Nodes.Index())
            findings.Known($"{at}/nodes/{i}", node, topology.Nodes.Select(n => n.Name), $"node");
        var nodes = level.Nodes.Distinct(StringComparer.Ordinal).ToList();
        foreach (var (i, name) in level.Devices.Index())
        {
            findings.Known($"{at}/devices/{i}", name, findings.Index.Devices, $"fence device");
            if (!findings.Index.Fenced.TryGetValue(name, out var fenced))
                continue;
            foreach (var node in nodes.Where(node => !fenced.Contains(node)))
                NotListed($"{at}/devices/{i}", name, node, findings);
        }
    }

    private static void NotListed(string at, string device, string node, Findings findings) =>
        findings.Error(at, "node-not-listed", $"The fence device {device} does not list {node}. Add it to the device's nodes.");

    private static bool IsWord(string text) =>
        text.Length is > 0 and <= 64 && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-');
}
