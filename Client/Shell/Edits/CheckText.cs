using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Edits;

/// <summary>A check as people write it: a URL, a path, a port, a script or a systemd unit.</summary>
internal static class CheckText
{
    private static readonly string[] ProgramFolders = ["/usr/", "/etc/", "/opt/", "/bin/", "/sbin/", "/root/", "/home/", "/srv/", "/var/"];
    private static readonly string[] ScriptEndings = [".sh", ".py", ".pl"];

    /// <summary>The nodes have the program, which this machine may lack, so only the text tells it from the path of a URL.</summary>
    public static bool IsScript(string text) => !IsUrl(text)
        && (text.Contains(' ', StringComparison.Ordinal)
            || Array.Exists(ProgramFolders, folder => text.StartsWith(folder, StringComparison.Ordinal))
            || Array.Exists(ScriptEndings, ending => text.EndsWith(ending, StringComparison.Ordinal)));

    public static bool IsUrl(string text) => text.Split("://", 2) is [var scheme, _] && scheme.All(char.IsAsciiLetter);

    public static bool IsProtocol(string text) => text is "tcp" or "ping" || CheckServices.Names.Contains(text, StringComparer.Ordinal);

    /// <summary>What each node checks on itself.</summary>
    public static NodeCondition AsCondition(string text)
    {
        if (IsScript(text))
            return Script(text);
        if (UrlOf(text) is { } url)
            return CheckUrl.Parse(url) ?? throw NoUrl(text);
        var unit = text.Contains('.', StringComparison.Ordinal) ? text : text + ".service";
        return new SystemdCondition { Name = ResourceEdits.NameAfter(text, "check"), Unit = unit, Fall = 2 };
    }

    public static ScriptCondition Script(string line)
    {
        var command = Command(line);
        return new ScriptCondition { Name = ResourceEdits.NameAfter(command[0], "check"), Command = command, Fall = 2 };
    }

    public static IReadOnlyList<string> Command(string line) => CommandText.Read([line]) is [_, ..] words ? words
        : throw Draft.Mistake("The command is empty. Give a program, such as /usr/local/bin/check.");

    /// <summary>What the directors ask of each real server. A URL's address stands for each of them.</summary>
    public static JsonObject AsServerCheck(string text, bool isScript = false)
    {
        var check = isScript || IsScript(text) ? new HealthCheck { Type = CheckType.Command, Command = Command(text) } : Asking(text);
        return JsonSerializer.SerializeToNode(new VirtualService { Name = "", Check = check }, ContractJson.Default.VirtualService)!
            ["check"]!.DeepClone().AsObject();
    }

    private static HealthCheck Asking(string text)
    {
        if (text is "tcp" or "ping")
            return new HealthCheck { Type = text == "tcp" ? CheckType.Connect : CheckType.Ping };
        if (IsProtocol(text))
            return new HealthCheck { Type = CheckType.Negotiate, Service = text };
        if (!Uri.TryCreate(UrlOf(text), UriKind.Absolute, out var url))
            throw Draft.Mistake($"\"{text}\" is no check of a real server. Give a path such as /health, a URL, tcp, ping or a script.");

        var onLoopback = new UriBuilder(url) { Host = ConditionCheck.Loopback }.Uri;
        var asked = ConditionCheck.Of(CheckUrl.Parse(onLoopback.AbsoluteUri) ?? throw NoUrl(text))!;
        var namesSite = url.Scheme is "http" or "https" && NamedHost.IsName(url.Host) && url.Host != "localhost";
        return asked.Check with
        {
            Port = url.IsDefaultPort ? null : url.Port,
            VirtualHost = namesSite ? url.Host : null,
            TimeoutMs = new HealthCheck().TimeoutMs,
        };
    }

    /// <summary>Null: the text is none of the short forms of a URL.</summary>
    private static string? UrlOf(string text)
    {
        if (IsUrl(text))
            return text;
        if (text.StartsWith('/'))
            return $"http://{ConditionCheck.Loopback}{text}";
        if (text.TrimStart(':').All(char.IsAsciiDigit))
            return $"tcp://{ConditionCheck.Loopback}:{text.TrimStart(':')}";
        if (text.Contains('/', StringComparison.Ordinal))
            return "http://" + text;
        if (text.Contains(':', StringComparison.Ordinal))
            return "tcp://" + text;
        return IsProtocol(text) ? $"{text}://{ConditionCheck.Loopback}" : null;
    }

    /// <summary>The text is not repeated if it may hold a password.</summary>
    private static CliException NoUrl(string text) => Draft.Mistake(
        $"{(text.Contains('@', StringComparison.Ordinal) ? "A URL with a login" : $"\"{text}\"")} cannot be checked. Give a URL with an IP "
        + $"address, such as http://127.0.0.1/health or tcp://127.0.0.1:3306. Its protocol is one of: {CheckUrl.Schemes}.");
}
