using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Formats.Heartbeat;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats;

/// <summary>Warns of the resources' init scripts that ask or steer heartbeat or Pacemaker, which the take-over ends.</summary>
internal static partial class ResourceScripts
{
    /// <summary>Only scripts that a resource names count, because /etc/ha.d also has heartbeat's own.</summary>
    public static void WarnOfPredecessor(ImportContext context, IEnumerable<Resource> resources)
    {
        var names = resources.OfType<LsbResource>().Select(resource => resource.Script)
            .ToLookup(script => Path.GetFileName(script), StringComparer.Ordinal);
        foreach (var file in context.Each(FormatKind.Script).Concat(context.Each(FormatKind.Unknown)))
        {
            if (file.WasIncluded || !names[file.Path[^1]].Any(script => HaScripts.Find(script, [file]) is not null)
                || file.Lines.FirstOrDefault(l => CallIn(l).Success) is not { } line)
                continue;
            file.Refuse(ImportOutcome.Warning, $"This script runs \"{CallIn(line).Value}\", which needs the old cluster manager. "
                + $"Replace such calls before the take-over. To fail over, let its status action report a failure.", line.Number);
        }
    }

    private static Match CallIn(SourceLine line) => Call().Match((" " + line.Clean.Replace('\t', ' ')).Split(" #")[0]);

    [GeneratedRegex(@"(?<![\w$.-])(cl_status|hb_(standby|takeover|addnode|delnode|setweight|setsite)|cibadmin|attrd_updater|crmadmin"
        + @"|crm_(mon|resource|standby|attribute|node|failcount)|(crm|pcs) {1,9}(status|resource|node|cluster)"
        + @"|(heartbeat|pacemaker|corosync) {1,9}(stop|restart|status|standby)"
        + @"|(systemctl {1,9}(stop|restart|status|is-active)|killall|pkill|pgrep|pidof)( {1,9}-[\w-]{1,9})? {1,9}"
        + @"(heartbeat|pacemakerd?|corosync)(\.service)?)(?![\w./=-])", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Call();
}
