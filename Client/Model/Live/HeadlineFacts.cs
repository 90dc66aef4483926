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
                data[key] = WithNames(list, topology);
        }

        if (verdict.Word == VerdictWord.Healthy && ClusterJudge.Addresses(topology).Count() is > 1 and var vips)
        {
            data["variant"] = "several";
            data["n"] = Ages.Count(vips);
        }

        var sentence = words.Sentence(verdict with { Data = data });
        return verdict.Grade == "good" ? $"{sentence} {Drained(topology, words)}".TrimEnd() : sentence;
    }

    /// <summary>A machine that serves several ports keeps the endpoint, which says which of them is meant.</summary>
    private static string WithNames(string list, ClusterTopology topology)
    {
        if (!list.Contains(':', StringComparison.Ordinal))
            return list;
        var nodes = new ServerNodes(topology);
        var servers = topology.VirtualServices
            .SelectMany(service => service.RealServers, (service, server) =>
                (Endpoint: IpvsCompiler.ServerName(service, server), Name: server.Name ?? nodes.Of(server)))
            .Where(server => server.Name is not null).Distinct().ToList();
        return string.Join(Comma, list.Split(Comma).Select(Named));

        string Named(string endpoint)
        {
            if (servers.Find(server => server.Endpoint == endpoint).Name is not { } name)
                return endpoint;
            return servers.Count(server => server.Name == name) == 1 ? name : $"{name} ({endpoint})";
        }
    }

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
