using System.Net;
using ClusterPortal.Shared.Topology.Rules;

namespace ClusterPortal.Shared.Topology.Kinds;

internal sealed class RuleDescriptor : ResourceDescriptor<RuleResource>
{
    public override Dictionary<string, string> Fields => new(StringComparer.Ordinal)
    {
        ["RuleResource.priority"] = "Rules with lower numbers are tried first. The main table's rule has 32766.",
        ["RuleResource.from"] = "Matches packets from this address or network.",
        ["RuleResource.to"] = "Matches packets to this address or network.",
        ["RuleResource.fwmark"] = "Matches packets with this firewall mark.",
        ["RuleResource.incomingInterface"] = "Matches packets that arrive on this interface.",
        ["RuleResource.outgoingInterface"] = "Matches packets of sockets that are bound to this interface.",
        ["RuleResource.table"] = "The number of the routing table. Default: the main table.",
        ["RuleResource.tableName"] = "Instead of table: the table's name in the node's /etc/iproute2/rt_tables.",
        ["RuleResource.ipv6"] = "Makes a rule without from and to an IPv6 rule.",
    };

    protected override ResourceTraits Traits(RuleResource rule) =>
        ResourceTraits.NetworkOnly | ResourceTraits.RoutingEntry | ResourceTraits.Probed;

    protected override void Check(RuleResource rule, ClusterTopology topology, string at, Findings findings)
    {
        RoutingRules.Table(rule.Table, rule.TableName, at, findings);
        findings.Range(at + "/priority", rule.Priority, 1, int.MaxValue);
        findings.Range(at + "/fwmark", rule.Fwmark ?? 1, 1, uint.MaxValue);
        Names.Interface(rule.IncomingInterface, at + "/incomingInterface", findings);
        Names.Interface(rule.OutgoingInterface, at + "/outgoingInterface", findings);
        foreach (var (name, network) in new[] { ("from", rule.From), ("to", rule.To) })
        {
            if (network is null)
                continue;
            AddressForm.Ambiguous(network, $"{at}/{name}", findings);
            if (AddressForm.Parse(network.Split('/', 2)[0]) is not { } address
                || (network.Contains('/', StringComparison.Ordinal) && !IPNetwork.TryParse(network, out _)))
            {
                findings.Error($"{at}/{name}", "not-a-network", $"\"{network}\" is not an address or a network such as 10.1.0.0/16.");
            }
            else if (AddressForm.IsIpv6(address) != (rule.Ipv6 ?? RoutingText.IsIpv6(rule)))
            {
                RoutingRules.Mixed($"{at}/{name}", findings);
            }
        }
    }

    protected override RuleResource WithSecrets(RuleResource rule, SecretPlaces.Fields secrets) => rule;

    protected override RuleResource WithInterfaces(RuleResource rule, InterfaceNames names) =>
        rule with { IncomingInterface = names.Of(rule.IncomingInterface), OutgoingInterface = names.Of(rule.OutgoingInterface) };

    protected override ManualStep? Start(RuleResource rule) => new($"RTM_NEWRULE {rule.Name}", Command("add", rule));

    protected override ManualStep? Stop(RuleResource rule) => new($"RTM_DELRULE {rule.Name}", Command("del", rule));

    private static string Command(string verb, RuleResource rule) =>
        $"ip {(RoutingText.IsIpv6(rule) ? "-6 " : "")}rule {verb} {ManualStep.Line(RoutingText.Of(rule).Split(' '))}";
}
