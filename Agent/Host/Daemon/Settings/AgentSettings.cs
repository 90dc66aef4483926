using System.Globalization;
using System.Net;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.Platform.Storage;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Settings;

/// <summary>agent.conf, as <c>key = value</c> lines. A bad line is reported and skipped, so that a typo never stops a failover.</summary>
public sealed class AgentSettings
{
    public const string DefaultFile = "/etc/clusterportal/agent.conf";

    public const int DefaultWatchdogSeconds = 10;

    private const int MostProblems = 10;

    private readonly List<Sentence> _problems = [];

    /// <value>Replaces the URL that the node was enrolled at.</value>
    public string? Portal { get; private set; }

    public string? CaFile { get; private set; }

    public Uri? Proxy { get; private set; }

    /// <value>The topology that the node runs from, with <see cref="SecretFile"/>.</value>
    public string? TopologyFile { get; private set; }

    public string? SecretFile { get; private set; }

    public string? Watchdog { get; private set; }

    public int WatchdogSeconds { get; private set; } = DefaultWatchdogSeconds;

    /// <value>Where metrics are served; null: nowhere.</value>
    public IPEndPoint? Metrics { get; private set; }

    /// <value>False for a network in which a proxy answers ARP probes for unused addresses.</value>
    public bool ProbesVips { get; private set; } = true;

    /// <value>Never quotes a line: it may hold a password.</value>
    public IReadOnlyList<Sentence> Problems => _problems;

    /// <param name="file">Null: no settings.</param>
    public static AgentSettings Read(string? file)
    {
        var settings = new AgentSettings();
        if (file is null)
            return settings;
        try
        {
            using var reader = InputText.Open(new MemoryStream(AtomicFile.Read(file)));
            for (var number = 1; reader.ReadLine() is { } line; number++)
            {
                if (settings.Take(line.Trim()) is { } problem && settings._problems.Count < MostProblems)
                    settings._problems.Add($"{file}, line {number} is ignored: {problem}");
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException or ArgumentException)
        {
            settings._problems.Add($"{file} cannot be read: {e.Message}");
        }

        return settings;
    }

    /// <summary>Applies the flags, which win over the file.</summary>
    public AgentSettings With(string? watchdog, int? watchdogSeconds)
    {
        (Watchdog, WatchdogSeconds) = (watchdog ?? Watchdog, Math.Clamp(watchdogSeconds ?? WatchdogSeconds, 2, 3_600));
        return this;
    }

    /// <summary>Applies the flags for a start from a file. Half of the pair is reported like a bad line.</summary>
    public AgentSettings WithFiles(string? topology, string? secret)
    {
        TopologyFile = topology ?? TopologyFile;
        SecretFile = secret ?? SecretFile;
        if (string.IsNullOrEmpty(TopologyFile) != string.IsNullOrEmpty(SecretFile))
            _problems.Add($"file and secret-file work only together, so give both");
        return this;
    }

    private Sentence? Take(string line)
    {
        if (line is "" or ['#', ..])
            return null;
        line = line.Split([" #", "\t#"], 2, StringSplitOptions.TrimEntries)[0];
        if (line.Contains(InputText.Undecodable, StringComparison.Ordinal))
            return InputText.NotUtf8;
        if (line.Split('=', 2, StringSplitOptions.TrimEntries) is not [var key, var value])
            return Unknown();
        if (value is ['"', .., '"'] or ['\'', .., '\''])
            value = value[1..^1];
        switch (key)
        {
            case "portal" or "ca-file" or "proxy" or "watchdog" or "watchdog-seconds" or "metrics" or "probe-vips" when value.Length == 0:
                return null;
            case "file" or "secret-file" when value.Length == 0:
                return null;
            case "file" when value[0] == '/':
                TopologyFile = value;
                return null;
            case "secret-file" when value[0] == '/':
                SecretFile = value;
                return null;
            case "portal" when IsPortal(value):
                Portal = value;
                return null;
            case "ca-file" when value[0] == '/':
                CaFile = value;
                return null;
            case "proxy" when Uri.TryCreate(value, UriKind.Absolute, out var proxy) && proxy.Scheme == Uri.UriSchemeHttp:
                Proxy = proxy;
                return null;
            case "watchdog" when value[0] == '/':
                Watchdog = value;
                return null;
            case "watchdog-seconds" when int.TryParse(value, CultureInfo.InvariantCulture, out var seconds)
                && seconds is >= 2 and <= 3_600:
                WatchdogSeconds = seconds;
                return null;
            case "metrics" when IPEndPoint.TryParse(value, out var address) && address.Port > 0:
                Metrics = address;
                return null;
            case "probe-vips" when value is "yes" or "no":
                ProbesVips = value == "yes";
                return null;
            default:
                return Remedy(key);
        }
    }

    private static Sentence Remedy(string key)
    {
        var example = key switch
        {
            "portal" => "https://portal.example:5443",
            "ca-file" => "/etc/clusterportal/ca.pem",
            "file" => "/etc/clusterportal/cluster.yaml",
            "secret-file" => "/etc/clusterportal/secret",
            "proxy" => "http://proxy.example:3128",
            "watchdog" => "/dev/watchdog",
            "metrics" => "192.0.2.11:9469",
            "probe-vips" => "no",
            _ => null,
        };
        if (example is not null)
            return (Sentence)$"give {key} a value such as {example}";
        return key == "watchdog-seconds" ? (Sentence)$"give watchdog-seconds a whole number from 2 to 3600" : Unknown();
    }

    private static Sentence Unknown() =>
        (Sentence)($"write key = value with one of the keys portal, ca-file, proxy, file, secret-file, metrics, probe-vips, watchdog "
            + $"and watchdog-seconds");

    private static bool IsPortal(string value)
    {
        try
        {
            _ = PortalAddress.Parse(value);
            return true;
        }
        catch (AgentException)
        {
            return false;
        }
    }
}
