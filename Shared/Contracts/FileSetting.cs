namespace ClusterPortal.Shared.Contracts;

/// <summary>A setting in a node's files, in a form that can be compared with another node's but does not show its value.</summary>
/// <param name="Name">The keyword and what it belongs to, such as <c>auth_pass (192.0.2.100)</c>.</param>
/// <param name="Place">The file and the line.</param>
/// <param name="KeyId">The heartbeat key behind the digest. Only digests with the same key can be compared.</param>
/// <param name="Digest">A keyed hash of the value.</param>
public sealed record FileSetting(string Name, string Place, int KeyId, string Digest);
