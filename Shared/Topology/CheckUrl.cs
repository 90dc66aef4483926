using System.Net;

namespace ClusterPortal.Shared.Topology;

/// <summary>Makes a condition of a URL such as <c>dns://127.0.0.1/example.net</c>, for <c>init --check</c> and the recipes.</summary>
public static class CheckUrl
{
    private const string Name = "check";

    /// <summary>The protocols that need no more than a URL, beside tcp, http and https.</summary>
    private static readonly string[] Protocols =
        ["dns", "ftp", "imap", "imaps", "ldap", "ldaps", "mysql", "nntp", "pgsql", "pop", "pops", "sip", "smtp", "submission"];

    /// <summary>The URL's path is their request: a name, a file, an entry or a newsgroup.</summary>
    private static readonly string[] WithPath = ["dns", "ftp", "ldap", "ldaps", "nntp"];

    public static string Schemes { get; } = string.Join(", ", ["http", "https", "tcp", .. Protocols]);

    /// <summary>Null: the text is no such URL. A login belongs in the topology, which keeps it secret.</summary>
    public static NodeCondition? Parse(string text)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url.UserInfo.Length > 0 || url.Port == 0)
            return null;
        if (AddressOf(url) is not { } address || ConditionOf(url) is not { } condition)
            return null;
        return At(condition with { Fall = 2 }, address);
    }

    /// <summary>
    /// If all nodes checked one node's address, its failure would take the VIP from all. So each gets a condition for its own address.
    /// </summary>
    /// <param name="condition">From <see cref="Parse"/>.</param>
    public static List<NodeCondition> OnEachNode(NodeCondition condition, IReadOnlyList<(string Name, string Address)> hosts)
    {
        var check = ConditionCheck.Of(condition)!;
        if (check.IsLoopback || !hosts.Any(host => ClientCheck.IsSame(host.Address, check.Address)))
            return [condition];
        return [.. hosts.Select((host, i) =>
            At(condition, host.Address) with { Name = i == 0 ? Name : $"{Name}-{i + 1}", Nodes = [host.Name] })];
    }

    private static string? AddressOf(Uri url)
    {
        if (url.Host == "localhost")
            return ConditionCheck.Loopback;
        var isAddress = url.HostNameType is UriHostNameType.IPv4 or UriHostNameType.IPv6;
        return isAddress && IPAddress.TryParse(url.DnsSafeHost, out var address) ? address.ToString() : null;
    }

    private static NodeCondition? ConditionOf(Uri url) => url.Scheme switch
    {
        "tcp" when url.Port > 0 => new TcpCondition { Name = Name, Port = url.Port },

        // A redirect passes, as it does for "curl -f" in a keepalived script.
        "http" or "https" => new HttpCondition
        {
            Name = Name,
            Port = url.Port,
            Request = url.PathAndQuery,
            Tls = url.Scheme == "https",
            Statuses = "200-399",
        },
        _ => CheckOf(url) is { } check ? new CheckCondition { Name = Name, Check = check } : null,
    };

    private static HealthCheck? CheckOf(Uri url)
    {
        var request = Uri.UnescapeDataString(url.AbsolutePath.TrimStart('/'));
        var losesPath = request.Length > 0 && !WithPath.Contains(url.Scheme, StringComparer.Ordinal);
        if (!Protocols.Contains(url.Scheme, StringComparer.Ordinal) || losesPath || url.Query.Length + url.Fragment.Length > 0)
            return null;
        return new()
        {
            Type = CheckType.Negotiate,
            Service = url.Scheme,
            Port = url.IsDefaultPort ? null : url.Port,
            Request = request.Length > 0 ? request : null,
            Transport = url.Scheme == "sip" ? CheckTransport.Udp : null,
        };
    }

    private static NodeCondition At(NodeCondition condition, string address) => condition switch
    {
        PortCondition brief => brief with { Address = address },
        CheckCondition full => full with { Check = full.Check with { Address = address == ConditionCheck.Loopback ? null : address } },
        _ => condition,
    };
}
