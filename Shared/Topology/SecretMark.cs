namespace ClusterPortal.Shared.Topology;

/// <summary>An entry of <c>secretParameters</c>.</summary>
/// <param name="Owner">The kind and name of the resource or fence device.</param>
public sealed record SecretMark(string Owner, string Parameter)
{
    public static IEnumerable<SecretMark> In(ClusterTopology topology)
    {
        return topology.Groups.SelectMany(g => g.Resources).OfType<OcfResource>()
            .SelectMany(ocf => Of(SecretPlaces.Owner(ocf), ocf.SecretParameters))
            .Concat(topology.FenceDevices.SelectMany(device => Of(SecretPlaces.Owner(device), device.SecretParameters)));
    }

    /// <summary>The topology with those of the marks added whose parameters it has.</summary>
    public static ClusterTopology AddTo(ClusterTopology topology, IEnumerable<SecretMark> marks)
    {
        var wanted = marks.ToHashSet();
        return wanted.Count == 0 ? topology : topology with
        {
            Groups = topology.Groups.Changed((group, _) => group with
            {
                Resources = group.Resources.Changed((resource, _) => resource is OcfResource ocf
                    ? ocf with { SecretParameters = Marked(SecretPlaces.Owner(ocf), ocf.Parameters, ocf.SecretParameters) }
                    : resource),
            }),
            FenceDevices = topology.FenceDevices.Changed((device, _) =>
                device with { SecretParameters = Marked(SecretPlaces.Owner(device), device.Parameters, device.SecretParameters) }),
        };

        IReadOnlyList<string>? Marked(string owner, IReadOnlyDictionary<string, string> parameters, IReadOnlyList<string>? marked)
        {
            var added = parameters.Keys.Where(name => wanted.Contains(new(owner, name))).Except(marked ?? [], StringComparer.Ordinal)
                .Order(StringComparer.Ordinal).ToList();
            return added.Count == 0 ? marked : [.. marked ?? [], .. added];
        }
    }

    private static IEnumerable<SecretMark> Of(string owner, IReadOnlyList<string>? names) =>
        names?.Select(name => new SecretMark(owner, name)) ?? [];
}
