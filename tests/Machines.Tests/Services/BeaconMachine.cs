namespace ClusterPortal.Machines.Tests.Services;

/// <summary>A virtual machine that is a single boot sector, and shows where it runs and when it has booted.</summary>
internal static class BeaconMachine
{
    /// <summary>
    /// Four times a second it writes a byte to its serial port and a sector to its disk. The byte is 0 after a boot, and then 1.
    /// </summary>
    private const string BootSector = "fb 31c0 8ec0 31f6" // sti; es = 0; si = 0
        + " 89f0 baf803 ee" // out 0x3f8, si
        + " b80103 bb007c b90200 ba8000 cd13" // int 13h: write sector 2
        + " f4f4f4f4 be0100 ebe3"; // four timer ticks; si = 1; again

    /// <summary>Shell lines for the host of the guide's guest. They end that guest, and the cluster boots this one in its place.</summary>
    public static string Install(string listener) => $"""
        cd /srv/images
        rm vm1.img
        python3 -c 'open("vm1.img", "wb").write((bytes.fromhex("{BootSector}").ljust(510, b"\0") + b"\x55\xaa").ljust(1 << 20, b"\0"))'
        cat >vm1.xml <<'END'
        <domain type='qemu'>
          <name>vm1</name>
          <memory unit='MiB'>16</memory>
          <os><type arch='x86_64' machine='pc'>hvm</type></os>
          <devices>
            <disk type='file'><driver name='qemu' type='raw' cache='none'/><source file='/srv/images/vm1.img'/><target dev='hda'/></disk>
            <serial type='udp'><source mode='connect' host='{listener}' service='{Client.BeaconPort}'/></serial>
            <controller type='usb' model='none'/>
            <memballoon model='none'/>
          </devices>
        </domain>
        END
        sync vm1.img vm1.xml
        virsh destroy vm1
        """;
}
