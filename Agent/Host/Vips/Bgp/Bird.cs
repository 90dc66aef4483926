using System.Net;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Vips.Bgp;

/// <summary>
/// BIRD 2's control protocol. A line starts with a four-digit code and a hyphen, or with a space if it keeps the previous code. The last
/// line has a space after its code, and codes from 8000 are errors.
/// </summary>
internal sealed class Bird : RoutingDaemon
{
    private const string ProtocolLine = "\n1002-";

    private List<string[]>? _protocols;

    private List<string[]> Protocols => _protocols ??= [.. Lines(Ask("show protocols")).Select(Words)];

    public override List<BgpSession> Sessions()
    {
        var protocols = Ask("show protocols all").Split(ProtocolLine).Skip(1).Select(Lines).ToList();
        // Each BFD protocol is named, because the command is an error without one or with several.
        var bfd = protocols.Select(lines => Words(lines[0])).Where(head => head is [_, "BFD", _, "up", ..])
            .SelectMany(head => Lines(Ask($"show bfd sessions '{head[0]}'"))).Select(Words).Where(words => words.Length > 2)
            .ToLookup(words => words[0], words => words[2], StringComparer.Ordinal);
        return [.. protocols.Where(lines => Words(lines[0]) is [_, "BGP", ..]).Select(lines => Session(lines, bfd))
            .Where(session => session.Report.Neighbour.Length > 0)]; // a listener for a range of neighbours is no session
    }

    /// <value>A user's filter has rejected a test route. It may pass the real one, which has another source.</value>
    public bool HasGuessed { get; private set; }

    /// <summary>Null: the configuration has no table for <see cref="TestRoutes"/>.</summary>
    public List<IPAddress>? LearnedTestRoutes()
    {
        var tables = ((string[])["ipv4", "ipv6"]).Select(TestRoutes.TableOf).Where(HasTable).ToList();
        return tables.Count == 0 ? null : [.. tables.SelectMany(table => Routes("table " + table)).Select(route => route.Host)];
    }

    public override IEnumerable<ExportedRoute> Exports(PeeringReport peering) => Routes($"exported '{peering.Name}'");

    /// <summary>BIRD can run only a filter that has a name.</summary>
    public override IEnumerable<IPAddress> WouldReject(PeeringReport peering, IReadOnlyList<IPAddress> vips)
    {
        var (family, lines) = (FamilyOf(vips[0]), Lines(Ask($"show protocols all '{peering.Name}'")));
        var (table, filter) = (TestRoutes.TableOf(family), Field(lines.SkipWhile(line => line != "Channel " + family), "Output filter:"));
        if (filter == "REJECT" || (Protocols.FindAll(one => one is [_, "Direct", ..]) is [_, ..] direct
            && direct.TrueForAll(one => one is [_, _, _, "down", ..])))
            return vips;
        if (filter is null or "ACCEPT" or "(unnamed)" || !HasTable(table))
            return [];
        // A user's filter that passes no test route may ask for something that only real routes have, such as their source.
        var (all, passed) = (Routes($"table {table}"), Routes($"table {table} filter '{filter}'"));
        List<IPAddress> rejected = passed.Count == 0 && filter != DaemonConfig.Policy ? []
            : [.. all.Except(passed).Select(route => route.Host).Intersect(vips)];
        HasGuessed |= rejected.Count > 0 && filter != DaemonConfig.Policy;
        return rejected;
    }

    protected override void Greet() => Exchange("");

    protected override bool IsComplete(ReadOnlySpan<byte> answer) =>
        answer is [.. var text, (byte)'\n'] && text[(text.LastIndexOf((byte)'\n') + 1)..] is [not (byte)' ', _, _, _, (byte)' ', ..];

    private static BgpSession Session(List<string> lines, ILookup<string, string> bfd)
    {
        var (neighbour, state) = (Field(lines, "Neighbor address:")?.Split('%')[0] ?? "", Field(lines, "BGP state:") ?? "");
        var report = new PeeringReport(Words(lines[0])[0], neighbour, state)
        {
            CarriesIpv4 = Carries("Channel ipv4"),
            CarriesIpv6 = Carries("Channel ipv6"),
            RouterId = Field(lines, "Neighbor ID:"),
            Bfd = bfd[neighbour].FirstOrDefault(),
        };
        // By default BIRD only helps a neighbour's restart, and then offers no restart time of its own.
        return new(report, [], Field(lines.TakeWhile(line => line != "Neighbor capabilities"), "Restart time:") is not null);

        bool Carries(string channel) => state == "Established" && Field(lines.SkipWhile(line => line != channel), "State:") == "UP";
    }

    private static string? Field(IEnumerable<string> lines, string label) =>
        lines.FirstOrDefault(line => line.StartsWith(label, StringComparison.Ordinal))?[label.Length..].Trim();

    private static List<string> Lines(string answer) =>
        [.. answer.Split('\n').Select(line => (line is [>= '0' and <= '9', _, _, _, '-', .. var text] ? text : line).Trim())];

    private static string[] Words(string line) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private bool HasTable(string table) => Protocols.Exists(one => one is [_, "Kernel", var its, "up", ..] && its == table);

    /// <summary>The line of a route from BGP ends with its origin, such as <c>[AS65000i]</c>.</summary>
    private List<ExportedRoute> Routes(string selection) =>
    [
        .. from words in Lines(Ask("show route " + selection)).Select(Words)
           let host = words.Length > 0 ? HostOf(words[0]) : null
           where host is not null
           select new ExportedRoute(host, IsLearned: words[^1] is ['[', .., 'i' or 'e' or '?', ']']),
    ];

    private string Ask(string command)
    {
        var answer = Exchange(command + "\n")[..^1];
        var last = answer[(answer.LastIndexOf('\n') + 1)..];
        return last is ['8' or '9', ..] ? throw new InvalidDataException(last) : answer;
    }
}
