using ClusterPortal.Shared.Topology;
using static ClusterPortal.Machines.Tests.GuestCluster;

namespace ClusterPortal.Machines.Tests;

/// <summary>A cluster of the previous release is upgraded node by node, each with another kind of package.</summary>
public sealed class PackageUpgradeTests : IDisposable
{
    private const string Vip = "10.77.0.50";

    private static readonly Group Web = new()
    {
        Name = "web",
        Resources =
        [
            new IpResource { Name = "ip", Address = Vip, Interface = "eth0" },
            Patient(new SystemdResource { Name = "web", Unit = "web" }),
        ],
    };

    // Debian's rpm database lists no glibc.
    private static readonly (int Guest, string File, string Install, string Remove)[] Packages =
    [
        (3, $"{Unit}-?.?.?-linux-x64.tar.gz", "tar -xzf *.tar.gz; ./install.sh", $"/usr/lib/clusterportal/{Unit}-install.sh remove"),
        (2, $"{Unit}-*.x86_64.rpm", "rpm -U --nodeps *.rpm", $"rpm -e {Unit}"),
        (1, $"{Unit}_*_amd64.deb", "dpkg -i *.deb", $"dpkg -r {Unit}"),
    ];

    private readonly MachineLab _lab = new(3, kernels: 0, MachineLab.ServicePackages);

    [RootFact]
    public void The_packages_replace_it_without_moving_anything_and_can_be_removed()
    {
        Parallel.ForEach(_lab.Guests, guest => _lab.Run(guest, WebUnit()));
        _lab.StartAgents(Topology(_lab, Web), "CLUSTERPORTAL_PREVIOUS_AGENT");
        Parallel.ForEach(_lab.Guests, guest => _lab.Run(guest, // to where a package has its unit
            $"systemctl disable {Unit}; mv /etc/systemd/system/{Unit}.service /usr/lib/systemd/system; systemctl enable {Unit}"));
        _lab.WaitForOwner(Vip, 1);
        _lab.Run(1, "systemd-run --quiet --unit addresses -p StandardOutput=file:/run/addresses ip monitor address");
        var web = _lab.Run(1, "systemctl show -p MainPID web");

        foreach (var (guest, file, install, _) in Packages)
        {
            _lab.Copy(guest, "/root/package", PackagedPair.Package(file));
            _lab.Run(guest, $"cd package; ({install}) 2>&1 | tee /dev/stderr | grep 'were kept'");
            _lab.WaitForPackagedAgent(guest);
            _lab.Run(guest, $"systemctl is-enabled {Unit}; systemctl show -p FragmentPath {Unit} | grep lib/systemd/system/");
            _lab.WaitForOwner(Vip, 1);
        }

        Assert.Equal(web, _lab.Run(1, "systemctl show -p MainPID web"));
        Assert.DoesNotContain("Deleted", _lab.Run(1, "cat /run/addresses"), StringComparison.Ordinal);

        _lab.Run(1, Packages[2].Remove);
        _lab.WaitForOwner(Vip, 2);
        foreach (var (guest, _, _, remove) in Packages[..2].Reverse())
            _lab.Run(guest, remove);
        Assert.All(_lab.Guests, guest => Assert.Equal("", _lab.Run(guest,
            $"ip -o address | grep {Vip} || true; pgrep -x busybox || true; find /usr/sbin /usr/local /etc/systemd -name '{Unit}*'")));
    }

    public void Dispose() => _lab.Dispose();
}
