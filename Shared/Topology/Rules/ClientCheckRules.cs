using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology.Effects;

namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>The checks with which nodes test a VIP as clients.</summary>
internal static class ClientCheckRules
{
    public static void Check(ClusterTopology topology, Findings findings)
    {
        var places = new List<string>();
        foreach (var (i, group) in topology.Groups.Index())
        {
            if (group.MoveWhenNotServed == true
                && (group.OnEveryMember || group.ClientCheck is { Type: CheckType.Off } || !group.Resources.Any(r => r is IpResource)))
            {
                var field = new MisleadingField($"/groups/{i}/moveWhenNotServed", MisleadingField.NoEffect, Effect.None,
                    () => $"moveWhenNotServed has no effect on a clone, or on a group without a VIP that is tested. Remove it.");
                EffectRules.Report(field, findings);
            }

            if (group.ClientCheck is not { } check || check.Type == CheckType.Off)
                continue;
            places.Add($"/groups/{i}/clientCheck");
            Check(check, [group], service: null, places[^1], findings);
        }

        foreach (var (i, service) in topology.VirtualServices.Index())
        {
            if (service.ClientCheck is not { } check)
                continue;
            places.Add($"/virtualServices/{i}/clientCheck");
            if (places.Count > ClientCheck.MostChecks)
                break;
            var groups = topology.Groups.Where(g => g.Name == service.Group || IpvsCompiler.ServicesOf(topology, g).Contains(service));
            Check(check, [.. groups], service, places[^1], findings);
        }

        if (places.Count > ClientCheck.MostChecks)
        {
            findings.Error(places[ClientCheck.MostChecks], "too-many-client-checks",
                $"At most {ClientCheck.MostChecks} groups and virtual services can have a client check.");
        }
    }

    private static void Check(HealthCheck check, List<Group> groups, VirtualService? service, string at, Findings findings)
    {
        CheckRules.Check(check with { IntervalMs = 86_400_000 }, at, findings);
        if (check.Type is CheckType.On or CheckType.Off)
            findings.Error(at + "/type", "unknown-word", $"A client check has to ask the VIP: use connect, negotiate, ping or command.");
        var address = service?.Address ?? check.Address;
        if (groups.Find(group => ClientCheck.VipOf(group, address) is not null) is not { } home
            || (check.Address is { } named && !ClientCheck.IsSame(named, address!)))
        {
            findings.Error(check.Address is null ? at : at + "/address", "not-a-vip",
                $"A client check can only go to a VIP of its own group or virtual service. Add that VIP, or correct the address.");
        }
        else if (check.Type is CheckType.Connect or CheckType.Negotiate && new ClientCheck(home, service, check, "").Port == 0)
        {
            findings.Error(at + "/port", "required", $"This client check needs a port.");
        }
    }
}
