using System.Text.Json.Nodes;
using ClusterPortal.Client.Model.Services;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>The real servers that a user picks from the cluster's machines, or pastes as addresses.</summary>
public sealed class ServerPicks
{
    private const int MostAtOnce = 500;
    private static readonly char[] Separators = [' ', '\t', '\r', '\n', ',', ';', '，', '；', '、'];

    private readonly IStringLocalizer _words;
    private readonly ServerEdits _edits;
    private readonly IReadOnlyList<RealServer> _present;
    private readonly List<JsonObject> _picked = [];
    private string _unread = "";
    private string _mistake = "";

    /// <param name="present">The servers that the service has already.</param>
    public ServerPicks(IStringLocalizer words, ClusterTopology topology, IReadOnlyList<RealServer> present)
    {
        _words = words;
        _present = present;
        _edits = new ServerEdits(topology);
    }

    public IReadOnlyList<JsonObject> Picked => _picked;

    /// <summary>The known machines that are not in the service yet, by address.</summary>
    public IEnumerable<Choice> Offered()
    {
        var taken = _picked.Select(server => server.Text("address")).Concat(_present.Select(server => server.Address));
        return _edits.Known.ExceptBy(taken, server => server.Address, StringComparer.Ordinal)
            .Select(server => new Choice(server.Address, server.Name ?? server.Address));
    }

    public string LabelOf(JsonObject server)
    {
        var address = server.Text("address");
        var name = server["name"]?.ToString() ?? _edits.Known.Find(known => known.Address == address)?.Name ?? address;
        var hasOwnPort = server.Text("port") is not ("" or "0") && server.Text("forwarding") is "" or "masq";
        return hasOwnPort ? ServiceRows.Endpoint(name, (int)server["port"]!) : name;
    }

    public void Remove(JsonObject server) => _picked.Remove(server);

    /// <summary>False if the word is neither a known name nor an address with an optional port.</summary>
    public bool Pick(string word)
    {
        if (_edits.Read(word) is not { } server)
            return false;
        if (!_picked.Exists(other => other.Text("address") == server.Text("address") && PortOf(other) == PortOf(server)))
            _picked.Add(server);
        return true;

        static int PortOf(JsonObject one) => (int?)one["port"] ?? 0;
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
    internal List<JsonObject> AddTo(JsonObject service, JsonObject defaults) => _edits.AddTo(service, _picked, defaults);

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
