using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Formats.Keepalived;

namespace ClusterPortal.Shared.CutOver;

/// <summary>
/// Finds the settings in one node's keepalived.conf that its peers must share. It reads only the blocks, so it also works for files that
/// the import refuses. Instances may have other names on other nodes, so a setting is named after a VIP or a router id.
/// </summary>
/// <param name="key">Without a key, the digest of a password of eight characters could be reversed.</param>
public sealed class VrrpSettings(HeartbeatKey key)
{
    private const int DigestBytes = 8;

    /// <summary>keepalived ignores the rest.</summary>
    private const int PasswordLength = 8;

    /// <param name="files">Named by their absolute paths, the main one first.</param>
    /// <param name="nodes">The names of all nodes.</param>
    public IEnumerable<FileSetting> Of(IReadOnlyList<ImportFile> files, string node, IEnumerable<string> nodes)
    {
        var blocks = Blocks(files, node, nodes);
        var instances = blocks.FindAll(block => block.Name == "vrrp_instance" && Vips(block).Count > 0);
        var routers = instances.GroupBy(RouterId, StringComparer.Ordinal).Select(OfRouter);
        var services = blocks.Where(block => block.Name == "virtual_server").Select(OfService);
        return instances.SelectMany(OfInstance).Concat(routers).Concat(services).DistinctBy(one => one.Name, StringComparer.Ordinal);
    }

    /// <summary>Empty if it is unknown which lines apply.</summary>
    public static List<Statement> Blocks(IReadOnlyList<ImportFile> files, string node, IEnumerable<string> nodes)
    {
        if (files.Count == 0)
            return [];
        var sources = files.Select(file => SourceFile.Read(file, ImportOutcome.Error)).ToList();
        var context = new ImportContext(new ImportRequest { Name = node, Files = files }, sources);
        var text = new KeepalivedText(context, new KeepalivedBudget(), ConfigId(node)).Read(sources[0]);
        // Conditional lines that name no node are chosen by keepalived's option -i, so it is unknown which of them apply.
        var isAmbiguous = text.Ids.Count > 0 && !nodes.Select(ConfigId).Any(text.Ids.Contains);
        return isAmbiguous ? [] : KeepalivedBlocks.Read(text.Lines);
    }

    public static List<string> Vips(Statement instance) => Sorted(instance.Block
        .Where(list => list.Name is "virtual_ipaddress" or "virtual_ipaddress_excluded")
        .SelectMany(list => list.Block, (_, vip) => Address(vip.Name.Split('/')[0])));

    private static string ConfigId(string node) => node.Split('.')[0];

    private static string Address(string text) => IPAddress.TryParse(text, out var address) ? address.ToString() : text;

    private static string RouterId(Statement instance) => Number(instance.Find("virtual_router_id")?.Value ?? "");

    private static string Number(string text) => double.TryParse(text, CultureInfo.InvariantCulture, out var number)
        ? number.ToString(CultureInfo.InvariantCulture)
        : text;

    private static List<string> Sorted(IEnumerable<string> words) => [.. words.Order(StringComparer.Ordinal)];

    private static string Arguments(Statement statement) => string.Join(' ', statement.Words.Skip(1).Select(word => word.Text));

    private IEnumerable<FileSetting> OfInstance(Statement instance)
    {
        var vip = Vips(instance)[0];
        var interval = instance.Find("advert_int");
        var password = instance.Find("authentication")?.Find("auth_pass");
        yield return Setting($"virtual_router_id ({vip})", instance.Find("virtual_router_id") ?? instance, RouterId(instance));
        yield return Setting($"advert_int ({vip})", interval ?? instance, Number(interval?.Value ?? "1"));
        yield return Setting($"auth_pass ({vip})", password ?? instance, string.Concat((password?.Value ?? "").Take(PasswordLength)));
    }

    /// <summary>Instances on different interfaces may share a router id.</summary>
    private FileSetting OfRouter(IGrouping<string, Statement> instances)
    {
        var first = instances.First();
        var vips = string.Join(' ', Sorted(instances.SelectMany(Vips)));
        return Setting($"virtual_ipaddress (virtual_router_id {instances.Key})", first.Find("virtual_ipaddress") ?? first, vips);
    }

    /// <summary>In many pairs each node lists only itself, on purpose. So a single server equals any other single one.</summary>
    private FileSetting OfService(Statement service)
    {
        var servers = Sorted(service.Block.Where(line => line.Name == "real_server").Select(Arguments));
        var protocol = service.Find("protocol")?.Value.ToUpperInvariant() ?? "TCP";
        var value = servers.Count == 1 ? "one" : string.Join(',', servers);
        return Setting($"real_server ({Arguments(service)} {protocol})", service, value);
    }

    private FileSetting Setting(string name, Statement at, string value)
    {
        var digest = HMACSHA256.HashData(Encoding.UTF8.GetBytes(key.Secret), Encoding.UTF8.GetBytes($"file setting\n{name}\n{value}"));
        var place = FormattableString.Invariant($"{at.Line.File}:{at.Line.Number}");
        return new(name, place, key.Id, Convert.ToHexStringLower(digest.AsSpan(0, DigestBytes)));
    }
}
