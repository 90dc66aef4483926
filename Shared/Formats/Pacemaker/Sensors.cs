using System.Globalization;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>ping and ethmonitor, which only set node attributes for rules. Ping groups and conditions replace them.</summary>
internal sealed class Sensors(ImportContext context, ImportedMembership members)
{
    private readonly Dictionary<string, Primitive> _byAttribute = new(StringComparer.Ordinal);
    private readonly HashSet<string> _used = new(StringComparer.Ordinal);

    public IEnumerable<string> Attributes => _byAttribute.Keys;

    public static bool IsSensor(Primitive primitive) => primitive.Agent.IsOcf("ping", "pingd", "ethmonitor");

    public void Add(Primitive sensor) =>
        _byAttribute.TryAdd(sensor.Parameters["name"]
            ?? (IsPing(sensor) ? "pingd" : "ethmonitor-" + sensor.Parameters["interface"]), sensor);

    public bool Has(string attribute) => _byAttribute.ContainsKey(attribute);

    /// <summary>The attribute's value when so many of its targets answer; null: all of them.</summary>
    public string Value(string attribute, int? answering = null)
    {
        var sensor = _byAttribute[attribute];
        var count = answering ?? (IsPing(sensor) ? Hosts(sensor).Length : 1);
        return ((long)count * (CibValues.Number(sensor.Parameters["multiplier"]) ?? 1)).ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>A rule steers these units away from nodes on which the attribute falls.</summary>
    /// <param name="eachCounts">Losing some of the targets is enough.</param>
    /// <param name="bans">The rule forbids such a node.</param>
    public void Use(string attribute, CibElement rule, Primitive steered, bool eachCounts, bool bans)
    {
        var sensor = _byAttribute[attribute];
        if (!IsPing(sensor))
        {
            var link = sensor.Parameters["interface"] ?? "";
            if (!steered.Links.Contains(link, StringComparer.Ordinal))
                steered.Links.Add(link);
            _used.Add(attribute);
            sensor.Element.Warn($"It becomes a condition that checks the carrier of {link}, but not whether traffic passes.");
            if (!bans)
                rule.Warn($"A node without a carrier on {link} is ruled out, rather than given a lower score.");
            return;
        }

        rule.Warn($"Ping groups replace this rule, and apply to all groups: a node that reaches fewer than another gives its groups up. "
            + $"If no node reaches any, the groups keep running.");
        if (!_used.Add(attribute))
            return;
        var addresses = Hosts(sensor).Select(host => Address(sensor, host)).OfType<string>().Distinct(StringComparer.Ordinal).ToList();
        foreach (var group in addresses.Chunk(eachCounts ? 1 : int.MaxValue))
            members.PingGroups.Add(new PingGroup { Name = $"ping-{members.PingGroups.Count + 1}", Addresses = group });
        sensor.Element.Translated($"It becomes a ping group: {string.Join(", ", addresses)}.");
    }

    /// <summary>Accounts for the sensors once all rules are read.</summary>
    public void Close(IEnumerable<Primitive> all)
    {
        foreach (var sensor in all.Where(IsSensor))
        {
            if (sensor.Parameters.Pair("failure_score") is { } score)
                score.Warn($"{score.Name} is not imported, so it no longer has any effect.");
            if (_used.Any(attribute => _byAttribute[attribute] == sensor))
                sensor.Element.Ignore($"The agent has its own intervals and timeouts for this.");
            else
                sensor.Element.Ignore($"No rule acts on its result.");
        }
    }

    private static bool IsPing(Primitive sensor) => sensor.Agent.Type is not "ethmonitor";

    private static string[] Hosts(Primitive sensor) =>
        (sensor.Parameters["host_list"] ?? "").Split([' ', ',', '\t'], StringSplitOptions.RemoveEmptyEntries);

    private string? Address(Primitive sensor, string host)
    {
        var address = Addresses.Parse(host)?.ToString() ?? context.HostAddress(host) ?? context.AskAddress(host, required: false);
        if (address is null)
            sensor.Element.Warn($"{host} is not pinged, because its address is not known. Give the answer address.{host}.");
        return address;
    }
}
