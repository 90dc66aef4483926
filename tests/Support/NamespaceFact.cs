namespace ClusterPortal.Tests.Support;

/// <summary>A test of the standard suite that makes network namespaces. The root of a user namespace is enough for it.</summary>
public sealed class NamespaceFactAttribute : FactAttribute
{
    public NamespaceFactAttribute() =>
        Skip = RootFactAttribute.Refusal ?? (File.Exists("/usr/sbin/nft") ? null : "needs nftables, which ./portal test installs");
}
