using ClusterPortal.Shared.Topology.Rules;

namespace ClusterPortal.Shared.Topology.Kinds;

internal sealed class OcfDescriptor : ResourceDescriptor<OcfResource>
{
    public override Dictionary<string, string> Fields => new(StringComparer.Ordinal)
    {
        ["OcfResource.provider"] = "The provider of the OCF resource agent.",
        ["OcfResource.type"] = "The name of the OCF resource agent.",
        ["OcfResource.parameters"] = "Parameters for the resource agent.",
        ["OcfResource.secretParameters"] = "The names of parameters to hide like passwords. The API never returns their values.",
        ["OcfResource.promotable"] =
            "For a clone: its copies start as secondaries, and a resource of the kind primary promotes one of them.",
        ["OcfResource.coordinated"] =
            "For a promotable clone: its copies share node attributes and are notified of each other's actions, as under Pacemaker.",
        ["OcfResource.notifyTimeoutMs"] =
            "How long a coordinated copy may take for a notification. 0 sends none. Default: monitorTimeoutMs.",
        ["OcfResource.commitAlone"] =
            "For a coordinated pgsqlms clone: the agent sets synchronous_standby_names, and lets the primary commit without a standby once "
            + "a majority has recorded that no other copy may be promoted. False leaves that setting to you. Omitting the field later "
            + "keeps its value. Default: true, unless the primary already has a synchronous_standby_names of its own.",
    };

    protected override ResourceTraits Traits(OcfResource ocf) =>
        ResourceTraits.Probed | When(Mounts(ocf), ResourceTraits.Mounts) | When(HoldsData(ocf), ResourceTraits.HoldsData)
        | When(ocf.Type == "VirtualDomain", ResourceTraits.VirtualMachine);

    protected override void Check(OcfResource ocf, ClusterTopology topology, string at, Findings findings)
    {
        ResourceRules.Name(ocf.Type, at, "type", findings);
        if (!Names.WellFormed(ocf.Provider))
            findings.Error(at + "/provider", "name-form", $"\"{ocf.Provider}\" is not a valid OCF provider. An example is heartbeat.");
        findings.SecretParameters(at, ocf.SecretParameters, ocf.Parameters);
        CoordinationRules.Check(ocf, topology, at, findings);
    }

    protected override OcfResource WithSecrets(OcfResource ocf, SecretPlaces.Fields secrets) =>
        ocf with { Parameters = secrets.Parameters(ocf.Parameters, Mounts(ocf)) };

    protected override OcfResource WithInterfaces(OcfResource ocf, InterfaceNames names) => ocf;

    protected override ManualStep? Start(OcfResource ocf) => Step(ocf, "start");

    protected override ManualStep? Stop(OcfResource ocf) => Step(ocf, "stop");

    protected override OcfResource Canonical(OcfResource ocf) => ocf with
    {
        Parameters = CanonicalJson.Sorted(ocf.Parameters),
        SecretParameters = ocf.SecretParameters is [] ? null : ocf.SecretParameters,
    };

    protected override string NamelessIdentity(OcfResource ocf) => string.Join('\0',
        ["ocf", ocf.Provider, ocf.Type, .. ocf.Parameters.Select(p => $"{p.Key}={p.Value}").Order(StringComparer.Ordinal)]);

    private static bool Mounts(OcfResource ocf) => ocf.Type == "Filesystem";

    private static bool HoldsData(OcfResource ocf) =>
        Mounts(ocf) ? StorageNames.NeedsBlockDevice(ocf.Parameters.GetValueOrDefault("fstype", "")) : StorageNames.IsDataAgent(ocf.Type);

    private static ManualStep Step(OcfResource ocf, string verb) => new($"{verb} {ocf.Name}",
    [
        "env", "OCF_ROOT=/usr/lib/ocf", "OCF_RESOURCE_INSTANCE=" + ocf.Name,
        .. ocf.Parameters.Select(p => $"OCF_RESKEY_{p.Key}={p.Value}"),
        $"/usr/lib/ocf/resource.d/{ocf.Provider}/{ocf.Type}", verb,
    ]);
}
