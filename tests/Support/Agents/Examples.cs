using System.Runtime.CompilerServices;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Tests.Support;

/// <summary>The files of examples/.</summary>
public static class Examples
{
    public static string Repository => Root();

    public static string Text(string name) => File.ReadAllText(Path.Combine(Repository, "examples", name + ".yaml"));

    /// <summary>With a timing that tolerates a busy machine.</summary>
    public static ClusterTopology Read(string name) => CanonicalJson.Read(Yaml.ToJson(Text(name))) with
    {
        Timing = new Timing { KeepaliveMs = 500, WarntimeMs = 2_000, DeadtimeMs = 4_000, InitdeadMs = 60_000 },
    };

    private static string Root([CallerFilePath] string here = "") => Path.GetFullPath(here + "/../../../..");
}
