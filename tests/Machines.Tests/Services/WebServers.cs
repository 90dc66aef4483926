namespace ClusterPortal.Machines.Tests.Services;

/// <summary>A client of Apache on NFS, and the servers for an <see cref="ExampleCluster"/>.</summary>
internal static class WebServers
{
    public const string Vip = "192.0.2.100";

    /// <summary>The link exists only on NFS, and the client resolves it: so the page proves the mount and names the web server.</summary>
    public const string Nfs = """
        mkdir /html
        echo welcome >/html/index.html
        ln -s /etc/hostname /html/node
        echo '/html 192.0.2.0/24(rw,no_subtree_check)' >/etc/exports
        printf '[nfsd]\ngrace-time=10\nlease-time=10\n' >/etc/nfs.conf
        systemctl enable --now nfs-server
        """;

    public const string DirectRouting = $"""
        printf 'net.ipv4.conf.all.arp_ignore=1\nnet.ipv4.conf.all.arp_announce=2\n' >/etc/sysctl.d/lvs.conf
        sysctl -qp /etc/sysctl.d/lvs.conf
        echo ' up ip address add {Vip}/32 dev lo' >>/etc/network/interfaces.d/eth0
        ip address add {Vip}/32 dev lo
        """;

    public static Client Client(ServiceCluster cluster, int pauseMs = 100) =>
        new(cluster.ClientNetwork, () => Services.Client.Get(Vip, "/node"), pauseMs);
}
