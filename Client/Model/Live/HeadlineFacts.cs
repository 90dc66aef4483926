using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Live;

/// <summary>The verdict's sentence for people: real servers by name, several VIPs by their number, and what is drained.</summary>
internal static class HeadlineFacts
{
    private const string Comma = ", ";

    public static string Of(ClusterView view, IStringLocalizer words)
    {
        var verdict = view.Verdict;
        var topology = view.Status.Topology;
        var data = verdict.Data.Where(one => one.Key != "clients").ToDictionary(StringComparer.Ordinal);
        foreach (var key in (string[])["what", "servers"])
        {
            if (data.TryGetValue(key, out var list))
                data[key] = string.Join(Comma, list.Split(Comma).Select(ServerNames.Of(topology).Brief));
        }

        if (verdict.Word == VerdictWord.Healthy && data["address"].Split(Comma).Length is > 1 and var vips)
        {
            data["variant"] = "several";
            data["n"] = Ages.Count(vips);
        }

        var sentence = words.Sentence(verdict with { Data = data });
        if (view.PendingAddresses.Count > 0)
            sentence += " " + Pending(view.PendingAddresses, words);
        return verdict.Grade == "good" ? $"{sentence} {Drained(topology, words)}".TrimEnd() : sentence;
    }

    private static string Pending(IReadOnlySet<string> vips, IStringLocalizer words) => vips.Count == 1
        ? words.Say("Headline_PendingOne", ("address", vips.First()))
        : words.Say("Headline_Pending", ("n", vips.Count));

    private static string Drained(ClusterTopology topology, IStringLocalizer words)
    {
        var machines = topology.VirtualServices.SelectMany(service => service.RealServers)
            .ToLookup(server => server.Address, StringComparer.Ordinal);
        var drained = machines.SelectMany(ports => ports.Where(server => server.Drain).Take(1)).ToList();
        return drained switch
        {
            [] => "",
            [var only] => words.Say("Headline_DrainedOne", ("server", only.Name ?? new ServerNodes(topology).Of(only) ?? only.Address)),
            _ => words.Say("Headline_Drained", ("n", drained.Count), ("total", machines.Count)),
        };
    }
}
