using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>The fence agent and parameters of a stonith resource. Some of cluster-glue's plugins have a fence_* equivalent.</summary>
internal static class FencePlugins
{
    private static readonly Dictionary<string, string> IpmiNames = new(StringComparer.Ordinal)
    {
        ["ipaddr"] = "ip",
        ["userid"] = "username",
        ["passwd"] = "password",
        ["priv"] = "privlvl",
        ["ipmitool"] = "ipmitool_path",
    };

    /// <returns>Its nodes are those that the plugin's own parameters name. Null: there is no equivalent.</returns>
    public static FenceDevice? Translate(ImportContext context, Primitive primitive, string name)
    {
        var (type, values) = (primitive.Agent.Type, primitive.Parameters);
        var device = new FenceDevice { Name = name, Agent = type };
        if (type is "external/ipmi" && values["passwd_method"] is not "file")
            return Ipmi(context, primitive, device);
        if (type is "external/sbd" or "fence_sbd" && Disks(context, primitive) is { } disks)
        {
            primitive.Element.Warn(
                $"fence_sbd is safe only while sbd runs on every node. Set SBD_PACEMAKER=no, and start sbd at boot without corosync.");
            var parameters = primitive.Values(context, n => type is "fence_sbd" && IsPassedOn(n));
            parameters["devices"] = disks;
            return device with { Agent = "fence_sbd", Parameters = parameters };
        }

        if (type.StartsWith("fence_", StringComparison.Ordinal) && type is not ("fence_legacy" or "fence_pcmk" or "fence_sbd")
            && type.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '_' or '-'))
            return device with { Parameters = primitive.Values(context, IsPassedOn) };
        primitive.Element.Drop($"The fence device {primitive.Id} is not imported: {type} cannot be used as it is. Until you add a fence_* "
            + $"device or a watchdog, services fail over only after an operator confirms that the node is off.");
        return null;
    }

    private static bool IsPassedOn(string name) => !name.StartsWith("pcmk_", StringComparison.Ordinal)
        && name is not ("provides" or "stonith-timeout" or "priority") && !FenceParameters.OverridesAction(name);

    private static string? Disks(ImportContext context, Primitive primitive) =>
        (primitive.Parameters["sbd_device"] ?? primitive.Parameters["devices"] ?? context.Ask($"disks.{primitive.Id}",
            ImportQuestionKind.Text, $"Which disks does sbd use (SBD_DEVICE in /etc/sysconfig/sbd or /etc/default/sbd)?", required: false))
        ?.Replace(';', ',');

    private static FenceDevice Ipmi(ImportContext context, Primitive primitive, FenceDevice device)
    {
        var parameters = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in primitive.Values(context, IpmiNames.ContainsKey))
            parameters[IpmiNames[name]] = name is "priv" ? value.ToLowerInvariant() : value;
        if (primitive.Parameters["interface"] is "lanplus")
            parameters["lanplus"] = "1";
        var host = primitive.Parameters["hostname"];
        return device with { Agent = "fence_ipmilan", Parameters = parameters, Nodes = host is null ? [] : [host] };
    }
}
