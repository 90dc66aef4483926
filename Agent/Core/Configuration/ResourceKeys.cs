using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Configuration;

/// <summary>Recognises a resource after it or its group was renamed. Keys are hashes, because parameters hold secrets.</summary>
internal static class ResourceKeys
{
    /// <summary>The keys of the exclusive resources that may keep running on a node without a lease.</summary>
    /// <param name="withAddresses">The quorum policy lets addresses do so too.</param>
    public static IEnumerable<uint> Of(IEnumerable<Resource> resources, bool withAddresses) => resources
        .Where(resource => resource is { Exclusive: true, OnEveryMember: false } && (withAddresses || !resource.EndsWithLease))
        .SelectMany(resource => new[] { resource.Identity, Nameless(resource) }).OfType<string>().Select(GroupHash.Hash);

    /// <summary>The same for what a heartbeat reports as running.</summary>
    /// <param name="unknown">Stands for a group that no revision known here describes.</param>
    public static IEnumerable<uint> Reported(Heartbeat packet, RevisionHistory history, bool withAddresses, IEnumerable<uint> unknown) =>
        packet.Groups.Where(report => !report.Idle)
            .SelectMany(report => history.ResourcesOf(report) is { } resources ? Of(resources, withAddresses) : unknown);

    /// <summary>What the resource does, for the kinds whose identity is their name.</summary>
    public static string? Nameless(Resource resource) => resource switch
    {
        CommandResource command => string.Join('\0', ["command", .. command.Start, "", .. command.Stop]),
        OcfResource ocf => string.Join('\0',
            ["ocf", ocf.Provider, ocf.Type, .. ocf.Parameters.Select(p => $"{p.Key}={p.Value}").Order(StringComparer.Ordinal)]),
        _ => null,
    };
}
