using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Joins the nodes' virtual servers. All directors share one table, so every difference between the files is reported.</summary>
internal sealed class KeepalivedServiceMerge(ImportContext context, List<KeepalivedFile> files, KeepalivedSelfChecks selfChecks)
{
    /// <summary>The answer that keeps the virtual service, with every file's real servers.</summary>
    public const string All = "all";

    public static string KeyOf(IpvsServiceKey service) => "servers." + ImportedNames.Plain(ImportedService.Name(service));

    public List<ImportedService> Join()
    {
        var joined = new List<ImportedService>();
        foreach (var same in files.SelectMany(file => file.Services.Select(service => (File: file, Service: service)))
            .GroupBy(s => s.Service.Key))
        {
            var nodes = same.GroupBy(one => one.File).Select(own => (own.Key.Node, Service: Once([.. own.Select(one => one.Service)])))
                .ToList();
            var answer = Choose(nodes);
            if (answer is KeepalivedSelfChecks.Own && selfChecks.IsPossible(nodes))
            {
                selfChecks.Replace(nodes);
                continue;
            }

            var kept = Servers(nodes, answer);
            if (nodes.Count < files.Count)
                kept.Line.Warning(1, $"Not all files have this line. It now applies on every node.");
            foreach (var (_, other) in nodes.Where(node => node.Service != kept))
                Compare(kept, other);
            joined.Add(kept);
        }

        return joined;
    }

    /// <summary>The kernel refuses a second service of the same address and takes its real servers into the first.</summary>
    private static ImportedService Once(List<ImportedService> blocks)
    {
        foreach (var again in blocks.Skip(1))
        {
            again.Line.Warning(1, $"{blocks[0].Line} declares this service too. Its settings apply, with the real servers of both.");
            AddServers(blocks[0], again);
        }

        return blocks[0];
    }

    private static void AddServers(ImportedService to, ImportedService from)
    {
        foreach (var (key, server) in from.Servers)
        {
            var check = server.Server.Check ?? from.Service.Check;
            to.Servers.TryAdd(key,
                server with { Server = server.Server with { Check = SameCheck.Instance.Equals(check, to.Service.Check) ? null : check } });
        }
    }

    private static void Compare(ImportedService kept, ImportedService other)
    {
        if (Json(kept.Service with { Check = new() }) != Json(other.Service with { Check = new() }))
            other.Line.Warning(1, $"This differs from {kept.Line}, which now applies on every node.");
        foreach (var (key, (server, line, column)) in other.Servers)
        {
            if (kept.Servers.TryGetValue(key, out var same) && (same.Server with { Check = null } != server with { Check = null }
                || !SameCheck.Instance.Equals(same.Server.Check ?? kept.Service.Check, server.Check ?? other.Service.Check)))
            {
                line.Warning(column, $"This differs from {same.Line}, which now applies on every node.");
            }
        }
    }

    private static string Json(VirtualService service) => JsonSerializer.Serialize(service, ContractJson.Default.VirtualService);

    /// <summary>
    /// Where each node has real servers of its own, neither one list nor their union behaves as before: the user chooses.
    /// </summary>
    private string? Choose(List<(string Node, ImportedService Service)> nodes)
    {
        var first = nodes[0].Service;
        var (key, differs, mayBeOwn) = (KeyOf(first.Key), Differing(nodes).Count > 0, selfChecks.IsPossible(nodes));
        var assumed = mayBeOwn && selfChecks.IsCertain(nodes) ? KeepalivedSelfChecks.Own : null;
        if (!mayBeOwn && nodes.TrueForAll(selfChecks.ListsOnlyItself))
        {
            first.Line.Warning(1, $"Each node lists only itself, but all directors share one table. "
                + $"Let the server listen on the VIP, and replace this virtual service with a condition.");
        }

        if (!differs && assumed is null && !(mayBeOwn && (selfChecks.Hooks(nodes[0]).Any() || context.Request.Answers.ContainsKey(key))))
            return null;
        string[] own = mayBeOwn ? [KeepalivedSelfChecks.Own] : [];
        var answer = context.Ask(key, ImportQuestionKind.Choice, $"Which node's real servers should {first.Shown} have?",
            required: differs && assumed is null, assumed, [.. nodes.Select(node => ChoiceOf(node.Node, key)), All, .. own]) ?? assumed;
        if (mayBeOwn && answer is not KeepalivedSelfChecks.Own)
        {
            first.Line.Warning(1, $"If each node lists only itself, a shared table sends clients to a dead or second server. "
                + $"Then answer {key} with own, which gives a condition and no virtual service.");
        }

        return answer;
    }

    /// <summary>A node is offered by its host name. The name that the import guessed remains a valid answer.</summary>
    private string ChoiceOf(string node, string key) =>
        files.Exists(file => file.Node == context.Given(key)) ? node : context.Given("name." + node) ?? node;

    private static List<ImportedService> Differing(List<(string Node, ImportedService Service)> nodes)
    {
        var first = nodes[0].Service.Servers;
        return [.. nodes.Select(node => node.Service)
            .Where(s => s.Servers.Count != first.Count || !s.Servers.Keys.All(first.ContainsKey))];
    }

    private ImportedService Servers(List<(string Node, ImportedService Service)> nodes, string? answer)
    {
        var (first, differing) = (nodes[0].Service, Differing(nodes));
        var key = KeyOf(first.Key);
        foreach (var other in differing)
        {
            var (here, there) = (Odd(other, first), Odd(first, other));
            if (answer is null)
                here.Error(1, $"The real servers differ between {here} and {there}, but all directors share one table. Answer {key}.");
            else
                here.Warning(1, $"The real servers differ between {here} and {there}. Every director now uses those of: {answer}.");
        }

        if (answer == All)
            differing.ForEach(other => AddServers(first, other));
        return nodes.Find(node => ChoiceOf(node.Node, key) == answer).Service ?? first;

        static SourceLine Odd(ImportedService of, ImportedService other) =>
            of.Servers.FirstOrDefault(server => !other.Servers.ContainsKey(server.Key)).Value.Line ?? of.Line;
    }
}
