using System.Globalization;
using ClusterPortal.Client.Model.Services;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Components.Services;

/// <summary>A figure of a real server, named as by ipvsadm.</summary>
internal sealed record ServerColumn(string Name, bool IsMain, Func<ServiceRow, ServerRow, string> Text)
{
    private static readonly ServerColumn[] All =
    [
        new("Weight", IsMain: true, (_, server) => server.Weight.ToString(CultureInfo.InvariantCulture)),
        Counter("ActiveConn", isMain: true, line => Ages.Count(line.ActiveConnections)),
        Counter("InActConn", isMain: false, line => Ages.Count(line.InactiveConnections)),
        Counter("CPS", isMain: true, line => Rate(line.Statistics?.ConnectionsPerSecond)),
        Counter("InPPS", isMain: false, line => Rate(line.Statistics?.InPacketsPerSecond)),
        Counter("InBPS", isMain: false, line => Rate(line.Statistics?.InBytesPerSecond)),
    ];

    public static IEnumerable<ServerColumn> Of(bool all) => All.Where(column => all || column.IsMain);

    private static ServerColumn Counter(string name, bool isMain, Func<DestinationReport, string> text) =>
        new(name, isMain, (service, server) => service.Fresh && server.Report is { } line ? text(line) : "–");

    private static string Rate(ulong? value) => value is { } known ? Ages.Short(known) : "–";
}
