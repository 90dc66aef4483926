using System.Security.Cryptography;
using System.Text;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Resources;

/// <summary>
/// At a shutdown systemd stops all units and mounts at once, unless they are ordered. So each running resource gets a transient unit
/// that stands between it and the agent's: systemd then waits for the agent, which stops the group in its own order. Unlike a drop-in,
/// this needs no daemon-reload and leaves the resource's unit as it is.
/// </summary>
public sealed partial class ShutdownOrder(string agentUnit, ILogger<ShutdownOrder> log)
{
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(20);

    /// <summary>Null unless this process is a system service that systemd supervises.</summary>
    public static ShutdownOrder? Here(ILogger<ShutdownOrder> log) =>
        Environment.GetEnvironmentVariable("NOTIFY_SOCKET") is not null && Directory.Exists("/run/systemd/system")
        && File.ReadLines("/proc/self/cgroup").FirstOrDefault(IsOfSystemService) is { } line
            ? new ShutdownOrder(Path.GetFileName(line), log)
            : null;

    /// <summary>Repeating it does no harm.</summary>
    public void Hold(Resource resource)
    {
        if (OrderOf(resource) is not { } order)
            return;
        // That would be a cycle, which systemd may break by never stopping the agent.
        if (ResourceKinds.Support(resource).Unit is { } unit && Run("systemctl", "show", "--property=After", "--value", "--", unit)
            .Output.Split().Contains(agentUnit, StringComparer.Ordinal))
        {
            LogUnordered(resource.Name, $"{unit} has After={agentUnit}; remove that line");
            return;
        }

        // libvirt orders its guests against this target, which has that effect only while it is active.
        string[] wants = resource.Has(ResourceTraits.VirtualMachine) ? ["--property=Wants=virt-guest-shutdown.target"] : [];
        // Without --no-block the start would wait for a stop of the agent that is under way.
        var end = Run(["systemd-run", "--quiet", "--no-block", "--remain-after-exit", $"--unit={NameOf(resource)}",
            $"--description=ClusterPortal stops {resource.Name} at shutdown",
            $"--property={order}", $"--property=Before={agentUnit}", .. wants, "true"]);
        // The unit exists after a restart of the agent. Asking first would delay the group's next start in every failover.
        if (!end.Ok && !Run("systemctl", "is-active", "--quiet", NameOf(resource)).Ok)
            LogUnordered(resource.Name, end.Reason.ToString());
    }

    /// <summary>
    /// A unit is released before its stop, whose job would otherwise wait for the agent's own. A virtual machine is released after it,
    /// because the stop needs libvirt.
    /// </summary>
    public static Sentence? Release(Resource resource, Func<Sentence?> stop)
    {
        if (!resource.Has(ResourceTraits.VirtualMachine))
            Release(resource);
        var refusal = stop();
        if (resource.Has(ResourceTraits.VirtualMachine))
            Release(resource);
        return refusal;
    }

    public static void Release(Resource resource)
    {
        if (OrderOf(resource) is not null)
            Run("systemctl", "stop", "--job-mode=ignore-dependencies", NameOf(resource));
    }

    private static bool IsOfSystemService(string cgroup) =>
        (cgroup.StartsWith("0::", StringComparison.Ordinal) || cgroup.Contains(":name=systemd:", StringComparison.Ordinal))
        && cgroup.EndsWith(".service", StringComparison.Ordinal) && !cgroup.Contains("/user@", StringComparison.Ordinal);

    /// <summary>Null for what systemd does not stop before the agent anyway: it lives in the agent's control group.</summary>
    private static string? OrderOf(Resource resource) => resource.Has(ResourceTraits.VirtualMachine)
        ? "After=libvirtd.service virtqemud.service libvirt-guests.service virt-guest-shutdown.target"
        : ResourceKinds.Support(resource) switch
        {
            { Directory: { } directory } => MountedAt(directory),
            { Unit: { } unit } => $"After={Quoted(unit)}",
            _ => null,
        };

    private static string MountedAt(string directory) => $"RequiresMountsFor={Quoted(MountPoint.Resolve(directory, MountTable.Here()))}";

    private static string Quoted(string word) =>
        $"\"{word.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    private static string NameOf(Resource resource) =>
        $"clusterportal-hold-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(resource.Identity)))[..16]}.service";

    private static ProgramEnd Run(params string[] call) =>
        ProgramRun.Run(new ProgramCall(call) { Environment = PlainWords.Environment }, Longest);

    [LoggerMessage(LogLevel.Warning, "at a shutdown systemd may stop {Resource} out of its group's order: {Reason}")]
    private partial void LogUnordered(string resource, string reason);
}
