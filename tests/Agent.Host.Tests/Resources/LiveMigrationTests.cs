using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.Tests.Conditions;
using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Real agents, libvirt daemons and a QEMU guest without a disk, on hosts that are namespaces.</summary>
[Trait("Suite", "extended")]
public sealed class LiveMigrationTests : IDisposable
{
    private const string Booted = "running (booted)";
    private const string Migrated = "running (unpaused)";

    private readonly TemporaryFolder _folder = new();
    private readonly Lazy<SeparateHosts> _hosts = new(() => new SeparateHosts(3));

    private SeparateHosts Hosts => _hosts.Value;

    private string Hypervisor => $"qemu+unix:///system?socket={Hosts.Here}/libvirt-sock";

    [RootFact]
    public void A_guest_migrates_on_standby_failback_and_shutdown_and_stays_when_the_target_is_lost()
    {
        StartCluster(migrateTimeoutMs: null);
        RunsOnlyOn(1, Booted);

        // The mark of a migration whose agent died must not stay on the guest.
        Hosts.Run(1, $"virsh -c '{Hypervisor}' metadata guest --live --uri {Domain.MigrationMark} --key cp --set '<migrating/>'");
        Hosts.Until(() => !Hosts.Run(1, $"virsh -c '{Hypervisor}' dumpxml guest").Contains(Domain.MigrationMark, StringComparison.Ordinal),
            "the stale mark stays");

        Hosts.Ask(1, "standby");
        RunsOnlyOn(2, Migrated);

        Hosts.Ask(1, "online");
        RunsOnlyOn(1, Migrated);

        Hosts.SignalAgent(1, "TERM");
        Assert.Equal(0, Hosts.WaitForAgentEnd(1));
        RunsOnlyOn(2, Migrated);

        // The migration hangs, and then its target loses power.
        Stall(1);
        Hosts.Start(1);
        Hosts.Until(() => State(1).StartsWith("paused", StringComparison.Ordinal), "the migration does not begin");
        Hosts.PowerOff(1);
        Hosts.Until(() => Hosts.Events(2, EventKind.MigrationFailed).Count == 1, "the migration is not aborted");
        Assert.StartsWith("running", State(2), StringComparison.Ordinal);
        Assert.Single(Hosts.Events(2, EventKind.GroupStopping));
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_guest_boots_on_the_target_after_a_timeout_and_after_the_loss_of_the_source()
    {
        StartCluster(migrateTimeoutMs: 2_000);
        RunsOnlyOn(1, Booted);
        Stall(2);
        Hosts.Ask(1, "standby");
        RunsOnlyOn(2, Booted);
        Assert.Contains("took longer than", Assert.Single(Hosts.TryReport(1)!.ResourceFailures!).Detail, StringComparison.Ordinal);

        Hosts.Revise(3, Topology(migrateTimeoutMs: null));
        Hosts.Until(() => Hosts.TryReport(1)?.RevisionNumber == 2 && Hosts.TryReport(2)?.RevisionNumber == 2,
            "the revision does not spread");
        Stall(1);
        Hosts.Ask(1, "online");
        Hosts.Until(() => State(1).StartsWith("paused", StringComparison.Ordinal), "the migration does not begin");
        Assert.Empty(Hosts.Events(2, EventKind.GroupStopping));
        Hosts.PowerOff(2);
        Hosts.Until(() =>
            Hosts.TryReport(1)?.Placement is [{ WaitingFor: "fencing" }] && State(1) == "", "the target does not give up its copy");

        Hosts.Ask(1, "confirm-fenced", target: "b");
        Hosts.Until(() => State(1) == Booted, "the guest does not boot");
    }

    public void Dispose()
    {
        if (_hosts.IsValueCreated)
            Hosts.Dispose();
        _folder.Dispose();
    }

    private void RunsOnlyOn(int host, string state)
    {
        Hosts.Until(() => Hosts.TryReport(host)?.Groups is [{ State: GroupState.Started }], $"the guest does not start on host {host}");
        Hosts.Until(() => State(3 - host) == "", "the other host keeps a copy");
        Assert.Equal(state, State(host));
    }

    private string State(int host) =>
        Hosts.Run(host, $"LC_ALL=C virsh -c '{Hypervisor}' domstate --reason guest 2>/dev/null || true").Trim();

    /// <summary>The connection for the guest's memory opens, and then carries nothing.</summary>
    private void Stall(int host) => Hosts.Run(host,
        "nft 'add table inet cut; add chain inet cut in { type filter hook input priority 0; }; "
        + "add rule inet cut in tcp dport 49152-49215 meta length gt 200 drop'");

    private void StartCluster(int? migrateTimeoutMs)
    {
        File.WriteAllText(_folder["guest.xml"], """
            <domain type='qemu'><name>guest</name><memory unit='MiB'>16</memory><os><type arch='x86_64' machine='pc'>hvm</type></os>
            <devices><controller type='usb' model='none'/><memballoon model='none'/></devices></domain>
            """);
        File.WriteAllText(_folder["hosts"], "127.0.0.1 localhost\n10.88.0.1 a\n10.88.0.2 b\n");
        // Everything that libvirtd writes or reads of its host is private, also the user that it insists on.
        var daemon = _folder.Script("libvirtd", $$"""
            set -e
            hostname $1
            for folder in /run /etc/libvirt /var/lib /var/log /var/cache /sys/fs/cgroup; do mount -t tmpfs own $folder; done
            printf 'root:x:0:0::/:\nlibvirt-qemu:x:64055:64055::/:\n' >/run/passwd && mount --bind /run/passwd /etc/passwd
            printf 'root:x:0:\nlibvirt-qemu:x:64055:\nkvm:x:64056:\n' >/run/group && mount --bind /run/group /etc/group
            printf '%s\n' 'user="root"' 'group="root"' 'security_driver="none"' 'cgroup_controllers=[]' 'namespaces=[]' \
              'stdio_handler="file"' 'remember_owner=0' >/etc/libvirt/qemu.conf
            printf '%s\n' listen_tls=0 listen_tcp=1 'auth_tcp="none"' 'auth_unix_rw="none"' 'unix_sock_dir="{{Hosts.Here}}"' \
              "host_uuid=\"$(cat /proc/sys/kernel/random/uuid)\"" >/etc/libvirt/libvirtd.conf
            exec libvirtd --listen
            """);
        foreach (var (host, name) in new[] { (1, "a"), (2, "b") })
        {
            Hosts.Run(host, $"mount --bind {_folder["hosts"]} /etc/hosts; mkdir -p /run/clusterportal-domains; "
                + $"mount -t tmpfs own /run/clusterportal-domains; unshare -mu {daemon} {name} >{Hosts.Here}/libvirtd.log 2>&1 &");
        }

        // libvirt's first probe of a QEMU program can hang for good. It probes again when that one, in the host's own PID namespace, ends.
        var ask = $"timeout 30 virsh -c '{Hypervisor}' version >/dev/null 2>&1 && echo up "
            + "|| { [ $? != 124 ] || kill -KILL $(pgrep qemu-system) 2>/dev/null || true; }";
        foreach (var host in new[] { 1, 2 })
            Hosts.Until(() => Hosts.Run(host, ask) != "", "no libvirtd");
        Hosts.StartAll(Topology(migrateTimeoutMs));
    }

    private ClusterTopology Topology(int? migrateTimeoutMs)
    {
        var guest = new VmResource
        {
            Name = "guest",
            Config = _folder["guest.xml"],
            Hypervisor = Hypervisor,
            AllowMigrate = true,
            MigrationUri = "qemu+tcp://{node}/system",
            MigrateTimeoutMs = migrateTimeoutMs,
            MonitorIntervalMs = 2_000,
            StartTimeoutMs = 120_000,
            StopTimeoutMs = 1_000, // it has no system that could shut down
        };
        var trio = SeparateHosts.Trio(new Group
        {
            Name = "guest",
            Resources = [guest],
            Preferences = [new NodePreference("a", 2), new NodePreference("b", 1)],
            PreferredOnly = true,
        });
        return trio with { Timing = trio.Timing with { HoldMs = 5_000 } }; // a confirmation waits for the hold
    }
}
