namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>
/// What a seed tells, in the words of scenarios: storms of faults in which nothing unsafe may happen, and after each a stable state (all is well
/// again, or some links and machines stay dark) in which the cluster must settle in bounded time and then lie still.
/// </summary>
internal static class HistoryDraw
{
    /// <summary>What is allowed beyond twice deadtime: exchanges of views, reports and orders, and repeated proposals.</summary>
    private const int KeepalivesToSettle = 40;

    /// <summary>The longest back-off before a failed group is tried again, and a second for the check of the host.</summary>
    private const int LongestRetryMs = 31_000;

    /// <summary>Until an owner has noticed that no traffic reaches it, and the next one has started.</summary>
    private const int YieldMs = 7_000;

    /// <summary>After two halves have both run, the next periodic announcement corrects the switch.</summary>
    private const int AnnouncementMs = 20_000;

    public static string Draw(Plan plan)
    {
        if (plan.Database)
            return DatabaseDraw.Draw(plan);
        if (plan.Pauses)
            return PauseDraw.Draw(plan);
        var random = new Prng(plan.Seed);
        var cluster = new ClusterDraw(random, plan);
        var tale = new Tale($"Drawn from seed {plan.Seed}.", cluster.Declare(random.Next()));
        tale.Say($"power on {string.Join(", ", cluster.Nodes)}");
        if (cluster.HasServices || cluster.AllFenced)
            tale.Say("fenced machines boot again after 1 s");
        if (cluster.Copies > 0)
            tale.Say("an operator looks after DRBD");
        if (cluster.UsesAttributes)
            tale.Say("attributes are read and written");
        while (tale.Now < plan.Length.TotalMilliseconds)
        {
            var storm = new Storm(tale, random, cluster);
            if (plan.Guests) // so that the first faults meet a migration
                tale.Say($"move {cluster.Groups[0].Name} to {random.Pick(cluster.Nodes)}");
            storm.Rage(10 + random.Below(40));
            if (cluster.NeedsAll)
                storm.BringBack();
            storm.EndMaintenance();
            tale.End();
            var broken = !cluster.NeedsAll && random.OneIn(2);
            Calm(tale, random, cluster, broken);
            if (!broken && !plan.Guests && random.OneIn(2)) // their time goes to storms, in which guests migrate
                TellIncident(tale, random, cluster, storm);
            if (!broken && random.OneIn(2))
                DisturbHosts(tale, random, cluster, storm);
            if (cluster.IsPair && random.OneIn(4))
            {
                storm.RemoveAbsentNode();
                Calm(tale, random, cluster, broken: false);
            }
        }

        if (new Prng(~plan.Seed) is var own && own.OneIn(3) && plan is { Guests: false, Drbd: false })
            DisturbDelivery(tale, own, cluster);
        ForkDraw.Append(tale, plan);
        PauseDraw.Append(tale, plan);
        PortDraw.Append(tale, plan);
        return tale.Text();
    }

    /// <summary>One of the long stories that a storm's independent faults would hardly ever add up to.</summary>
    private static void TellIncident(Tale tale, Prng random, ClusterDraw cluster, Storm storm)
    {
        if (cluster is { UsesAttributes: true, Nodes.Length: > 2, Copies: 0 } && !random.OneIn(3))
            storm.ReturnWithOtherState();
        else
            storm.FailOverUnrepaired();
        Calm(tale, random, cluster, broken: false);
    }

    /// <summary>It comes last and has its own random numbers, so it changes nothing of what the seed has told so far.</summary>
    private static void DisturbDelivery(Tale tale, Prng random, ClusterDraw cluster)
    {
        const string expectation = "expect all traffic goes where it is served";
        var storm = new Storm(tale, random, cluster);
        storm.AddDelivery();
        storm.Rage(20 + random.Below(40));
        storm.BringBack();
        storm.EndMaintenance();
        tale.End();
        Calm(tale, random, cluster, broken: false, mayClone: false); // a cloned director would announce, as any without quorum does
        storm.SpoilDelivery();
        storm.SpoilServers();
        tale.Wait(AnnouncementMs + (cluster.Nodes.Length * YieldMs));
        tale.Say(expectation);
        if (cluster.NeedsAll)
            return;
        tale.Say("everything is repaired");
        storm.SpoilServers();
        Break(tale, random, cluster);
        tale.Wait((cluster.Deadtime * 4) + (cluster.Keepalive * KeepalivesToSettle) + YieldMs);
        tale.Say(expectation);
    }

    private static void Calm(Tale tale, Prng random, ClusterDraw cluster, bool broken, bool mayClone = true)
    {
        tale.Say("everything is repaired");
        if (broken)
            Break(tale, random, cluster);
        // Quarantine after a start, what was slow when the faults ended, an older revision's longer lease, and failback after a quiet time.
        tale.Wait(cluster.Initdead + (cluster.LongestDeadtime * 4) + (cluster.HasServices ? 6_000 : 1_000) + (cluster.Deadtime * 2) + (cluster.Keepalive * KeepalivesToSettle));
        if (cluster.Copies > 0)
            tale.Wait(10_000); // to notice the lost links, resynchronise and record that
        tale.Say("expect everything runs where it can");
        if (cluster.Copies > 0)
            tale.Say("expect writes are acknowledged");
        if (cluster.UsesAttributes && !broken && cluster.Removed is null)
            tale.Say("expect attributes can be written");
        if (mayClone && !broken && random.OneIn(4) && random.Pick(cluster.Nodes) is var cloned)
        {
            tale.Say($"a clone of {cloned} boots, unless it would be a quorum by itself");
            tale.Later(cluster.Deadtime * 5, $"the clone of {cloned} is deleted");
        }

        // A firewall reload must not stop or move anything.
        tale.Say($"the firewall is reloaded on {string.Join(", ", cluster.Nodes)}");
        tale.Wait(cluster.Keepalive * 2);
        if (!broken)
            tale.Say("expect every group is served");
        tale.Wait((cluster.Deadtime * 10) - (cluster.Keepalive * 2));
        tale.Say($"expect nobody proposed or moved anything for {cluster.Deadtime * 10} ms");
    }

    /// <summary>Liveness: when host faults end, service returns within a bound, and no operator repairs or clears anything.</summary>
    private static void DisturbHosts(Tale tale, Prng random, ClusterDraw cluster, Storm storm)
    {
        storm.DisturbHosts(1 + random.Below(8));
        if (!cluster.NeedsAll && random.OneIn(3))
            tale.Say($"{random.Pick(["the link goes down", "the interface is deleted"])} on {random.Pick(cluster.Nodes)}");
        tale.Say($"expect every group is served within {LongestRetryMs + (cluster.Deadtime * 2)} ms");
    }

    /// <summary>What stays so until the next storm.</summary>
    private static void Break(Tale tale, Prng random, ClusterDraw cluster)
    {
        foreach (var node in cluster.Nodes)
        {
            if (random.OneIn(4))
                tale.Say($"power off {node}");
            else if (random.OneIn(6))
                tale.Say($"standby {node}");
        }

        if (random.OneIn(2))
            return;
        foreach (var a in cluster.Nodes)
        {
            foreach (var b in cluster.Nodes)
            {
                if (a != b && random.OneIn(4))
                    tale.Say($"cut {a} to {b} one way");
            }
        }
    }
}
