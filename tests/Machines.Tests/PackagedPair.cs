using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;

namespace ClusterPortal.Machines.Tests;

/// <summary>A running <c>./portal up --machines</c>.</summary>
internal sealed class PackagedPair : IDisposable
{
    public const string Vip = "192.168.2.254";
    public const int Master = 1, Backup = 2, Web1 = 3, Web2 = 4;

    private readonly TemporaryFolder _data = new();
    private readonly ConcurrentQueue<string?> _output = [];
    private readonly PortalScript _portal;
    private readonly Process _up;

    public PackagedPair()
    {
        var data = _data.Path;
        File.SetUnixFileMode(data, File.GetUnixFileMode(data) | UnixFileMode.OtherExecute);
        _portal = new(("PORTAL_DATA", data), ("PORTAL_PORT", Port.ToString(CultureInfo.InvariantCulture)));
        _up = _portal.Start("up", "--machines");
        _up.OutputDataReceived += (_, line) => _output.Enqueue(line.Data);
        _up.ErrorDataReceived += (_, line) => _output.Enqueue(line.Data);
        _up.BeginOutputReadLine();
        _up.BeginErrorReadLine();
        while (!Output.Contains("Ctrl-C", StringComparison.Ordinal))
            Assert.False(_up.WaitForExit(500), $"up --machines has ended:\n{Output}");
        Lab = new MachineLab(File.ReadAllText(_data["run/lab"]).Trim(), 4);
    }

    public int Port { get; } = Ports.Reserve();

    public MachineLab Lab { get; }

    public string Output => string.Join('\n', _output);

    public static string Package(string pattern) =>
        Directory.GetFiles(Path.Combine(PortalScript.Repository, "out/packages"), pattern).Single();

    public string Demo(params string[] arguments) => _portal.Must(["demo", .. arguments]);

    /// <summary>Until the client's next twenty requests are all answered, by exactly these servers.</summary>
    public void WaitForAnswersFrom(params string[] servers)
    {
        var seen = Answers().Length;
        Lab.Until(
            () => Answers()[seen..] is { Length: >= 20 } fresh && fresh[^20..].ToHashSet(StringComparer.Ordinal).SetEquals(servers),
            $"the client is not served by {string.Join(", ", servers)}");
    }

    public void WaitForOwner(int guest) =>
        Lab.Until(() => Lab.Try(guest, $"ip address show eth0 | grep {Vip}") is not null, $"guest {guest} does not have the VIP");

    /// <summary>
    /// Opens a connection through IPVS and sends half a request. Calling the result finishes it, and returns the answer.
    /// </summary>
    public Func<string> HoldConnection()
    {
        var file = _data[$"go-{Guid.NewGuid():N}"];
        var client = _portal.Start("demo", "run", "client", "timeout", "300", "bash", "-c", $"""
            exec 3<>/dev/tcp/{Vip}/80; printf 'GET /lvs_testpage.html HTTP/1.0\r\n' >&3; echo open
            until [ -e {file} ]; do sleep 0.5; printf 'Wait: 1\r\n' >&3; done; printf '\r\n' >&3; cat <&3
            """);
        Assert.Equal("open", client.StandardOutput.ReadLine());
        return () =>
        {
            using (client)
            {
                File.WriteAllText(file, "");
                return client.StandardOutput.ReadToEnd();
            }
        };
    }

    public void Dispose()
    {
        using (var kill = Process.Start("kill", ["-TERM", _up.Id.ToString(CultureInfo.InvariantCulture)]))
            kill.WaitForExit();
        _up.WaitForExit(TimeSpan.FromMinutes(2));
        _up.Dispose();
        Lab.Dispose();
        _data.Dispose();
    }

    private string[] Answers() => [.. File.ReadAllLines(_data["log/client.log"]).Select(line => line.Split(' ')[^1])];
}
