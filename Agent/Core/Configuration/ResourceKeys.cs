using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Configuration;

/// <summary>Recognises a resource after it or its group was renamed. Keys are hashes, because parameters hold secrets.</summary>
internal static class ResourceKeys
{
    /// <summary>Of those that may go on running on a node without a lease.</summary>
    public static IEnumerable<uint> Of(NodeContext node, IEnumerable<Resource> resources) => resources
        .Where(resource => resource is { Exclusive: true, OnEveryMember: false } && (node.Quorum.FencingGates || !resource.EndsWithLease))
        .SelectMany(resource => new[] { resource.Identity, resource.NamelessIdentity() }).OfType<string>().Select(GroupHash.Hash);

    /// <summary>What a node's report says that it runs.</summary>
    /// <param name="unknown">Stands for a group that no revision known here describes.</param>
    public static IEnumerable<uint> Reported(NodeContext node, Heartbeat report, IEnumerable<uint> unknown) => report.Groups
        .Where(word => word.State is not (GroupState.Stopped or GroupState.Failed))
        .SelectMany(word => node.Composition.ResourcesOf(word) is { } resources ? Of(node, resources) : unknown);
}
