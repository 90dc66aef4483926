using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Views;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary><c>get vips</c>: which node has which VIP.</summary>
internal static class VipsVerb
{
    private static readonly Listing Listing = new("vip=address", "node", "cluster");

    public static Command Build() =>
        new("vips", "List the VIPs and their nodes. A portal lists those of all clusters, unless you choose one.");

    public static async Task RunAsync(ParseResult args, IClusterReader reader, Printer printer)
    {
        var rows = (await reader.VipsAsync()).OrderBy(vip => vip.Cluster, StringComparer.Ordinal)
            .Select(vip => new JsonObject { ["address"] = vip.Address, ["node"] = vip.Node, ["cluster"] = vip.Cluster });
        var document = new JsonArray([.. rows]);
        printer.Print(document, () => Listing.Lines(document));
    }
}

/// <param name="Node">The one that holds it; null: none is known.</param>
internal sealed record ClusterVip(string Cluster, string Address, string? Node);
