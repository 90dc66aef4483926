using ClusterPortal.Shared.Topology.Rules;

namespace ClusterPortal.Shared.Topology.Kinds;

internal sealed class LsbDescriptor : ResourceDescriptor<LsbResource>
{
    public override Dictionary<string, string> Fields => new(StringComparer.Ordinal)
    {
        ["LsbResource.script"] = "The name of a script in /etc/ha.d/resource.d or /etc/init.d.",
        ["LsbResource.arguments"] = "Arguments that precede start, stop or status.",
        ["LsbResource.statusWords"] =
            "true: the output of status decides, as under heartbeat. false: its exit code. Default: true in /etc/ha.d/resource.d.",
    };

    protected override ResourceTraits Traits(LsbResource script) =>
        ResourceTraits.Probed | When(StorageNames.IsDataAgent(script.Script.Split('/')[^1]), ResourceTraits.HoldsData);

    protected override void Check(LsbResource script, ClusterTopology topology, string at, Findings findings) =>
        ResourceRules.NameOrPath(script.Script, at, "script", findings);

    protected override LsbResource WithSecrets(LsbResource script, SecretPlaces.Fields secrets) =>
        script with { Arguments = secrets.Arguments(script.Arguments, "arguments") };

    protected override LsbResource WithInterfaces(LsbResource script, InterfaceNames names) => script;

    protected override ManualStep? Start(LsbResource script) => Step(script, "start");

    protected override ManualStep? Stop(LsbResource script) => Step(script, "stop");

    /// <summary>The agent looks for a script in heartbeat's folder first.</summary>
    private static ManualStep Step(LsbResource script, string verb) => new($"{verb} {script.Name}",
        (script.Script.StartsWith('/') ? "" : "PATH=/etc/ha.d/resource.d:/etc/init.d:$PATH ")
        + ManualStep.Line([script.Script, .. script.Arguments, verb]));
}
