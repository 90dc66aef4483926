using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model;

/// <summary>Where a machine differs from what is declared, as its own agent says.</summary>
/// <param name="Kind">Word: table, foreign-service, revision, address, warning.</param>
/// <param name="Detail">The field, service, revision, address or warning.</param>
public sealed record DriftRow(string Node, string Kind, string Detail, DateTimeOffset? At, bool Fresh);

public static class DriftRows
{
    public static IReadOnlyList<DriftRow> Of(ClusterStatus status, DateTimeOffset now) =>
        [.. status.Nodes.Where(n => n.Report is not null).SelectMany(n => Found(status, n.Report!)
            .Select(f => new DriftRow(n.Name, f.Kind, f.Detail, n.ReportedAt, ClusterView.Of(status, now).IsReporting(n.Name))))];

    private static IEnumerable<(string Kind, string Detail)> Found(ClusterStatus status, NodeReport report)
    {
        foreach (var field in report.Table.Drift)
            yield return ("table", field);
        foreach (var service in report.Table.Services.Where(s => s.Name is null))
            yield return ("foreign-service", $"{service.Protocol} {service.Local}");
        if (!RevisionMatch.IsCurrent(status, report))
            yield return ("revision", report.RevisionNumber.ToString(CultureInfo.InvariantCulture));
        // Without an open gate the kernel does not answer for it: left over, or about to go.
        foreach (var address in report.Addresses.Where(a => a is { Set: true, GateOpen: false }))
            yield return ("address", address.Address);
        foreach (var warning in report.Warnings)
            yield return ("warning", warning);
    }
}
