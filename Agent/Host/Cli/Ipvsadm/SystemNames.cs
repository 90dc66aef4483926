using System.Collections.Frozen;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Cli.Ipvsadm;

/// <summary>Names of hosts and services as this machine knows them: hosts(5), DNS, services(5).</summary>
internal static class SystemNames
{
    private const string ServicesFile = "/etc/services";

    /// <value>(port/protocol, name): the first name of a port counts, the first port of a name too.</value>
    private static readonly Lazy<(FrozenDictionary<string, string> ByPort, FrozenDictionary<string, int> ByName)> Services = new(ReadServices);

    public static IpvsadmNames Names { get; } = new(Host, (port, protocol) =>
        Services.Value.ByPort.GetValueOrDefault(string.Create(CultureInfo.InvariantCulture, $"{port}/{protocol.ToString().ToLowerInvariant()}")));

    public static int? Port(string name) => Services.Value.ByName.TryGetValue(name, out var port) ? port : null;

    public static string? Address(string host)
    {
        try
        {
            return Dns.GetHostAddresses(host, AddressFamily.InterNetwork).FirstOrDefault()?.ToString();
        }
        catch (SocketException)
        {
            return null;
        }
    }

    private static string? Host(IPAddress address)
    {
        try
        {
            return Dns.GetHostEntry(address).HostName;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    private static (FrozenDictionary<string, string>, FrozenDictionary<string, int>) ReadServices()
    {
        var byPort = new Dictionary<string, string>(StringComparer.Ordinal);
        var byName = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var line in File.Exists(ServicesFile) ? File.ReadLines(ServicesFile) : [])
        {
            var words = line.Split('#')[0].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
            if (words.Length < 2 || !int.TryParse(words[1].Split('/')[0], NumberStyles.None, CultureInfo.InvariantCulture, out var port))
                continue;
            byPort.TryAdd(words[1], words[0]);
            foreach (var name in words.Where((_, i) => i != 1))
                byName.TryAdd(name, port);
        }

        return (byPort.ToFrozenDictionary(StringComparer.Ordinal), byName.ToFrozenDictionary(StringComparer.Ordinal));
    }
}
