using System.Globalization;

// A lab takes both cores.
[assembly: CollectionBehavior(DisableTestParallelization = true)]

namespace ClusterPortal.Machines.Tests;

/// <summary>The guests of <c>./portal machines</c>, from their first boot until the test ends.</summary>
internal sealed class MachineLab : IDisposable
{
    /// <summary>The services that clusters run. Each list of packages costs an installation of Debian, so tests share this one.</summary>
    public const string ServicePackages = "rpm psmisc e2fsprogs apache2 haproxy nfs-common nfs-kernel-server";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly PortalScript _portal;

    /// <param name="kernels">How many guests, from the first, boot a kernel. The others run in namespaces. All by default.</param>
    /// <param name="hosts">Their names and further addresses. See <c>./portal machines help</c>.</param>
    public MachineLab(int guests, int? kernels = null, string packages = "", int lifeSeconds = 1500, IEnumerable<string>? hosts = null)
        : this($"cpm{Environment.ProcessId:x}n", guests, ("MACHINES_PACKAGES", packages), ("MACHINES_LIFE", $"{lifeSeconds}"))
    {
        try
        {
            Must("up", guests, ["--kernels", $"{kernels ?? guests}", .. hosts ?? []]);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>A lab that is running already.</summary>
    public MachineLab(string name, int guests, params (string Name, string Value)[] environment) =>
        (Name, Guests, _portal) = (name, [.. Enumerable.Range(1, guests)], new PortalScript(environment));

    public static string Repository => PortalScript.Repository;

    public static string Cache { get; } =
        Environment.GetEnvironmentVariable("XDG_CACHE_HOME") ?? $"{Environment.GetEnvironmentVariable("HOME")}/.cache";

    /// <summary>The private key that lets root into every guest.</summary>
    public string SshKey => Path.Combine(Cache, $"clusterportal-guides/labs/machines-{Name}/system/root/.ssh/id_ed25519");

    /// <summary>Of its network namespace; guest 1 is called this with a 1 appended.</summary>
    public string Name { get; }

    public IReadOnlyList<int> Guests { get; }

    /// <summary>Runs shell lines that must all succeed, and returns their output.</summary>
    public string Run(int guest, string lines)
    {
        var (code, output, errors) = _portal.Run(Words("run", guest, "set -e\n" + lines));
        if (code != 0)
            Assert.Fail($"In guest {guest} this ended with {code}:\n{lines}\n{output}\n{errors}\n{Describe(guest)}");
        return output;
    }

    /// <summary>Null when it fails, or the guest does not answer.</summary>
    public string? Try(int guest, string line) => _portal.Run(Words("run", guest, line)) is (0, var output, _) ? output : null;

    public void Copy(int guest, string folder, params string[] files) => Must("copy", guest, [.. files, folder]);

    public void InstallFenceAgent(int guest) => Must("fence", guest);

    public void PowerOff(int guest) => Must("off", guest);

    public void PowerOn(int guest) => Must("on", guest);

    public void WaitForBoot(int guest) => Must("wait", guest);

    public bool IsOn(int guest) => Must("status", guest) == "on";

    public string Console(int guest) => Must("console", guest);

    /// <summary>A failure shows the end of each guest's console and journal.</summary>
    public void Until(Func<bool> condition, string otherwise) =>
        Wait.Until(condition, () => $"{otherwise}.\n{Describe()}", Patience, pauseMs: 500);

    public string Describe() => string.Join('\n', Guests.Select(Describe));

    public void Dispose() => Must("down", 1);

    private string Describe(int guest) => $"== guest {guest}\n{string.Join('\n', Console(guest).Split('\n').TakeLast(10))}\n"
        + (IsOn(guest) ? Try(guest, "journalctl -n 50 --no-hostname -t systemd -t clusterportal-agent") : "off");

    private string Must(string verb, int guest, params string[] arguments) => _portal.Must(Words(verb, guest, arguments));

    private string[] Words(string verb, int guest, params string[] arguments) =>
        ["machines", verb, Name, guest.ToString(CultureInfo.InvariantCulture), .. arguments];
}
