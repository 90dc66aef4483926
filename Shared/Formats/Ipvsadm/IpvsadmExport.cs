using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Ipvsadm;

/// <summary>The table with every real server up, as <c>ipvsadm -R</c> reads it.</summary>
internal static class IpvsadmExport
{
    public static ExportedFile Write(ClusterTopology topology)
    {
        var file = new FileWriter();
        foreach (var entry in topology.VirtualServices.Select(s => IpvsCompiler.Compile(s, (_, _) => true)))
        {
            var lines = IpvsadmText.Save(new IpvsTable([entry])).TrimEnd('\n').Split('\n');
            file.Line(lines[0]);
            // What ipvsadm saves lacks the thresholds; what it restores may have them.
            foreach (var (line, destination) in lines.Skip(1).Zip(entry.Destinations))
                file.Line($"{line}{(destination.UpperThreshold > 0 ? $" -x {destination.UpperThreshold}" : "")}{(destination.LowerThreshold > 0 ? $" -y {destination.LowerThreshold}" : "")}");
        }

        var timeouts = IdleTimeouts.Of(topology);
        if (timeouts != IdleTimeouts.None)
            file.Line("--set " + string.Join(' ', timeouts.Each().Select(timeout => timeout.Seconds ?? 0)));
        file.Unsaid($"Health checks, and what happens when one fails: a dead server stays in the table.");
        file.UnsaidWhen(topology.VirtualServices.Any(s => s.Fallback is not null), $"Fallback servers.");
        file.UnsaidWhen(topology.Groups.SelectMany(g => g.Resources).OfType<DirectorResource>().Any(d => d.SyncDaemon is not null), $"The synchronisation daemon: ipvsadm --start-daemon starts it.");
        return file.File("ipvsadm.rules");
    }
}
