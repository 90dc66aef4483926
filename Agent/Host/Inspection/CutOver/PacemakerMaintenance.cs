using ClusterPortal.Shared.CutOver;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>
/// In maintenance mode Pacemaker stops without stopping its resources or fencing anyone, and starts without moving them. The mode is
/// stored in the CIB, so it lasts until the hand-back.
/// </summary>
internal static class PacemakerMaintenance
{
    private static readonly string[] Property = ["crm_attribute", "--type", "crm_config", "--name", "maintenance-mode"];

    public static bool IsOn()
    {
        var end = Tool.Ask([.. Property, "--query", "--quiet", "--default", "false"]);
        return end.Ok
            ? end.Output.Trim().ToLowerInvariant() is "true" or "yes" or "on" or "y" or "1"
            : throw new CutOverException($"\"{string.Join(' ', Property)}\" failed: {end.Reason}");
    }

    public static void Begin() => Set("true");

    /// <summary>Pacemaker would fence a node that has not joined yet, or start its resources a second time.</summary>
    public static void End()
    {
        Tool.Wait(AllOnline, TimeSpan.FromSeconds(1),
            $"Not all nodes have joined Pacemaker, so it stays in maintenance mode. See crm_mon -1.");
        Set("false");
    }

    private static void Set(string value)
    {
        Tool.Must([.. Property, "--update", value]);
        Tool.Must("crm_resource", "--wait");
    }

    private static bool AllOnline() => Tool.Ask("crm_mon", "--output-as=xml", "--exclude=all", "--include=nodes") is { Ok: true } end
        && end.Output.Contains("online=\"true\"", StringComparison.Ordinal)
        && !end.Output.Contains("online=\"false\"", StringComparison.Ordinal)
        && !end.Output.Contains("pending=\"true\"", StringComparison.Ordinal);
}
