namespace ClusterPortal.Client.Shell.Commands;

/// <summary>Every command under its heading, as <c>--help --all</c> lists them.</summary>
internal static class CommandList
{
    public static IReadOnlyList<Section> Sections { get; } =
    [
        new("Look at the cluster", "status get events alerts connections report"),
        new("Change the topology", "add remove edit export validate schema plan apply rollback host-setup"),
        new("Act on a node", "out-of-service in-service maintenance end-maintenance standby online fence confirm-fenced"),
        new("Act on a group", "move release restart stop start cleanup"),
        new("Act on real servers", "drain undrain run-check self-test"),
        new("Predict and rehearse faults", "preview drill"),
        new("Migrate from other software", "check-take-over take-over hand-back"),
        new("Use a portal", "login logout availability create delete import collect rotate-keys wait cancel demonstration"),
        new("Set up this machine", "init join enroll adopt run routing-config restore-host check-config", IsOfNode: true),
        new("Repair this node", "recover rebuild accept-copy drbd-accept-copy forget-state attribute cut-over ipvs", IsOfNode: true),
        new("For probes and other programs", "probe udp-echo drbd-fence-peer ocf-check", IsOfNode: true),
    ];

    /// <summary>Only the agent's program has it.</summary>
    public static bool IsOfNode(string name) => Sections.Any(section => section.IsOfNode && section.Names.Contains(name));

    internal sealed record Section(string Heading, string Words, bool IsOfNode = false)
    {
        public string[] Names => Words.Split(' ');
    }
}
