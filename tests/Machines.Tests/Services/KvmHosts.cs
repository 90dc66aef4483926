namespace ClusterPortal.Machines.Tests.Services;

/// <summary>Shell lines that follow docs/guides/virtual-machine.md, with a virtual machine that is a single boot sector.</summary>
internal static class KvmHosts
{
    /// <summary>
    /// Four times a second it writes a byte to its serial port and a sector to its disk. The byte is 0 after a boot, and then 1.
    /// </summary>
    private const string BootSector = "fb 31c0 8ec0 31f6" // sti; es = 0; si = 0
        + " 89f0 baf803 ee" // out 0x3f8, si
        + " b80103 bb007c b90200 ba8000 cd13" // int 13h: write sector 2
        + " f4f4f4f4 be0100 ebe3"; // four timer ticks; si = 1; again

    /// <summary>The guests have no KVM, no cgroup controllers for libvirt and no working systemd-machined.</summary>
    public const string Host = """
        o2cb add-cluster ocfs2
        for n in 1 2 3; do o2cb add-node --ip 192.0.2.1$n ocfs2 kvm$n; done
        sed -i 's/^O2CB_ENABLED=.*/O2CB_ENABLED=true/' /etc/default/o2cb
        echo 'L /dev/disk/by-id/scsi-san-images - - - - /dev/ubdc' >/etc/tmpfiles.d/san.conf
        systemd-tmpfiles --create san.conf
        rm -f /usr/share/dbus-1/system-services/org.freedesktop.machine1.service
        systemctl mask systemd-machined
        printf '%s\n' 'security_driver="none"' 'cgroup_controllers=[]' 'namespaces=[]' 'stdio_handler="file"' >>/etc/libvirt/qemu.conf
        echo 'host_uuid_source="machine-id"' >>/etc/libvirt/libvirtd.conf
        printf 'StrictHostKeyChecking no\nIdentityFile ~/.ssh/key\n' >/root/.ssh/config
        systemctl enable --now libvirtd
        virsh capabilities >/dev/null
        """;

    public const string Storage = $"""
        systemctl start o2cb
        mkfs.ocfs2 -q -L images -N 3 -J size=8M /dev/ubdc
        mount /dev/ubdc /mnt
        python3 -c 'open("/mnt/vm1.img", "wb").write((bytes.fromhex("{BootSector}").ljust(510, b"\0") + b"\x55\xaa").ljust(1 << 20, b"\0"))'
        cat >/mnt/vm1.xml <<'END'
        <domain type='qemu'>
          <name>vm1</name>
          <memory unit='MiB'>16</memory>
          <os><type arch='x86_64' machine='pc'>hvm</type></os>
          <devices>
            <disk type='file'><driver name='qemu' type='raw' cache='none'/><source file='/srv/images/vm1.img'/><target dev='hda'/></disk>
            <serial type='udp'><source mode='connect' host='10.77.2.254' service='9999'/></serial>
            <controller type='usb' model='none'/>
            <memballoon model='none'/>
          </devices>
        </domain>
        END
        umount /mnt
        systemctl stop o2cb
        """;
}
