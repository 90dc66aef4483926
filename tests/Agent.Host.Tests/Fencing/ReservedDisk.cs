using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Fencing;

/// <summary>A disk for the distribution's fence_mpath: a stand-in for mpathpersist keeps each registered key as a file.</summary>
internal sealed class ReservedDisk
{
    public ReservedDisk(TemporaryFolder folder)
    {
        KeyFolder = Directory.CreateDirectory(folder["keys"]).FullName;
        var tool = folder.Script("mpathpersist", $$"""
            cd {{KeyFolder}}
            for word; do case $word in --param-sark=*) key=${word#*=};; esac; done
            case "$1 $2" in
              "-o --register") touch "$key";;
              "-o --preempt-abort") rm "$key";;
              "-i -k") for key in $(ls); do echo "  0x$key"; done;;
              "-i -r") for key in $(ls); do echo "  Key = 0x$key "; done;;
            esac
            """);
        Device = new FenceDevice
        {
            Name = "disk",
            Agent = "fence_mpath",
            Action = FenceAction.Off,
            Unfence = true,
            Nodes = ["a", "b"],
            Plugs = new Dictionary<string, string> { ["a"] = "a1", ["b"] = "b2" },
            Parameters = new Dictionary<string, string>
            {
                ["devices"] = BlockNode(folder),
                ["mpathpersist_path"] = tool,
                // The nodes share it, and fence_mpath fails after registering its key if another one creates it at the same time.
                ["store_path"] = Directory.CreateDirectory(folder["store"]).FullName,
            },
        };
    }

    public FenceDevice Device { get; }

    public string KeyFolder { get; }

    public string Keys => string.Join(' ', Directory.GetFiles(KeyFolder).Select(Path.GetFileName).Order(StringComparer.Ordinal));

    /// <summary>The agents insist on a block device and never open it. No driver has this number.</summary>
    public static string BlockNode(TemporaryFolder folder)
    {
        Assert.True(ProgramRun.Run(new ProgramCall("mknod", folder["disk"], "b", "60", "0"), TimeSpan.FromMinutes(1)).Ok);
        return folder["disk"];
    }
}
