using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using ClusterPortal.Agent.Linux;

namespace ClusterPortal.Agent.Host.State;

/// <summary>Names the place in which addresses and tables live: this boot of the kernel (random(4), boot_id) and this network namespace.</summary>
internal static class BootId
{
    public static string Of(IKernel kernel) => $"{kernel.Settings.Read("kernel/random/boot_id")} {new FileInfo("/proc/thread-self/ns/net").LinkTarget}";

    /// <summary>Names the boot clock in facts. The node's name is part of it, because containers share their host's boot.</summary>
    public static string ClockName(IKernel kernel, string node) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{Of(kernel)} {node}")), 0, 6);

    /// <summary>For heartbeats; never 0.</summary>
    public static uint Short(IKernel kernel) => BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(Of(kernel)))) | 1;
}
