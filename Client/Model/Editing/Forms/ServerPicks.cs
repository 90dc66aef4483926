using System.Net;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Model.Services;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>The real servers that a user picks from the cluster's machines, or pastes as addresses.</summary>
public sealed class ServerPicks
{
    private const int MostAtOnce = 500;
    private static readonly char[] Separators = [' ', '\t', '\r', '\n', ',', ';', '，', '；', '、'];

    private readonly IStringLocalizer _words;
    private readonly List<RealServer> _known;
    private readonly IReadOnlyList<RealServer> _present;
    private readonly List<JsonObject> _picked = [];
    private string _unread = "";
    private string _mistake = "";

    /// <param name="present">The servers that the service has already.</param>
    public ServerPicks(IStringLocalizer words, ClusterTopology topology, IReadOnlyList<RealServer> present)
    {
        _words = words;
        _present = present;
        _known = KnownIn(topology);
    }

    public IReadOnlyList<JsonObject> Picked => _picked;

    /// <summary>The known machines that are not in the service yet, by address.</summary>
    public IEnumerable<Choice> Offered()
    {
        var taken = _picked.Select(server => server.Text("address")).Concat(_present.Select(server => server.Address));
        return _known.ExceptBy(taken, server => server.Address, StringComparer.Ordinal)
            .Select(server => new Choice(server.Address, server.Name ?? server.Address));
    }

    public string LabelOf(JsonObject server)
    {
        var address = server.Text("address");
        var name = server["name"]?.ToString() ?? _known.Find(known => known.Address == address)?.Name ?? address;
        var hasOwnPort = server.Text("port") is not ("" or "0") && server.Text("forwarding") is "" or "masq";
        return hasOwnPort ? ServiceRows.Endpoint(name, (int)server["port"]!) : name;
    }

    public void Remove(JsonObject server) => _picked.Remove(server);

    /// <summary>False if the word is neither a known name nor an address with an optional port.</summary>
    public bool Pick(string word)
    {
        var text = _known.Find(known => known.Name == word)?.Address ?? word;
        if (!IPEndPoint.TryParse(text, out var endpoint) || !IsWrittenOut(text, endpoint.Address))
            return false;

        var address = endpoint.Address.ToString();
        if (_picked.Exists(other => other.Text("address") == address && ((int?)other["port"] ?? 0) == endpoint.Port))
            return true;
        var server = new JsonObject { ["address"] = address };
        if (endpoint.Port > 0)
            server["port"] = endpoint.Port;
        _picked.Add(server);
        return true;
    }

    /// <summary>
    /// A node that becomes a real server for the first time gets that role, so that its agent sets up the VIP. With NAT the role
    /// would replace the node's default route, which is left for the user to decide.
    /// </summary>
    internal static void GiveRoles(JsonObject document, List<JsonObject> added)
    {
        var others = document.All("virtualServices").SelectMany(service => service.All("realServers")).Except(added);
        var addresses = added.Where(server => server.Text("forwarding") != "masq").Select(server => server.Text("address"))
            .ToHashSet(StringComparer.Ordinal);
        addresses.ExceptWith(others.Select(server => server.Text("address")));
        foreach (var node in document.NodesButWitness())
        {
            if (node.All("addresses").Any(own => addresses.Contains(own.Text("address"))))
                node.SetRole("real-server", isHeld: true);
        }
    }

    internal void Start(IEnumerable<JsonObject> servers) => _picked.AddRange(servers.Select(server => server.DeepClone().AsObject()));

    internal Question Ask() => new("realServers", _words.Say("Ask_Servers"), AnswerKind.Servers)
    {
        Width = Question.Row,
        Placeholder = _words.Say("Ask_Servers_Hint"),
        IsRequired = _picked.Count == 0,
        Answer = _unread,
        Mistake = _mistake,
        Write = Paste,
    };

    /// <param name="defaults">The values for fields that a picked server does not bring.</param>
    internal List<JsonObject> AddTo(JsonObject service, JsonObject defaults)
    {
        var added = _picked.ConvertAll(server => service.AddCopy("realServers", server));
        foreach (var server in added)
        {
            foreach (var (field, value) in defaults)
                server[field] ??= value?.DeepClone();
            if (_known.Find(known => known.Address == server.Text("address"))?.Name is { } name)
                server["name"] ??= service.All("realServers").FreeName(name);
        }

        return added;
    }

    private static List<RealServer> KnownIn(ClusterTopology topology)
    {
        var servers = topology.VirtualServices.SelectMany(service => service.RealServers)
            .DistinctBy(server => server.Address, StringComparer.Ordinal)
            .Select(server => server with { Name = server.Name ?? NodeAt(server.Address) }).ToList();
        var nodes = topology.Nodes.Where(node => node.Addresses.Count > 0 && node.Name != topology.Quorum.Witness)
            .Where(node => !servers.Exists(server => server.Name == node.Name))
            .Select(node => new RealServer { Name = node.Name, Address = node.Addresses[0].Address });
        return [.. servers, .. nodes];

        string? NodeAt(string address) => topology.Nodes.FirstOrDefault(node => node.Addresses.Any(own => own.Address == address))?.Name;
    }

    /// <summary>The parser also takes 192.0.2 and octal numbers, which are typing errors here.</summary>
    private static bool IsWrittenOut(string text, IPAddress address) =>
        address.AddressFamily == System.Net.Sockets.AddressFamily.InterNetworkV6 || text.Split(':')[0] == address.ToString();

    /// <summary>What cannot be read stays in the field.</summary>
    private void Paste(string text)
    {
        var words = text.Split(Separators, StringSplitOptions.RemoveEmptyEntries);
        if (words.Length > MostAtOnce)
        {
            _unread = text;
            _mistake = _words.Say("Ask_Servers_TooMany", ("n", MostAtOnce));
            return;
        }

        var unread = new List<string>();
        foreach (var word in words)
        {
            if (!Pick(word))
                unread.Add(word);
        }

        _unread = string.Join(' ', unread);
        _mistake = unread.Count == 0 ? "" : _words.Say("Ask_Servers_Unknown", ("word", unread[0]));
    }
}
