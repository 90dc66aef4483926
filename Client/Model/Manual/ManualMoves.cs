namespace ClusterPortal.Client.Model.Manual;

/// <summary>Keeps bookmarks and runbooks working that link to the manual of an earlier release.</summary>
public static class ManualMoves
{
    /// <param name="anchor">Without the #; empty if the link has none.</param>
    /// <returns>Where that page, section or row is now. Null if it has not moved, or is unknown.</returns>
    public static string? Find(string? address, string anchor)
    {
        var page = ManualArticle.Find(address);
        if (page is not null && (anchor is "" || page.Has(anchor)))
            return null;
        if ((MovedTask(address, anchor) ?? MergedSection(address, anchor)) is { } merged)
            return $"{ManualFiles.Root}/{merged}";
        var renamed = anchor switch
        {
            "problem-codes" => "problems",
            "warnings-that-change-the-verdict" => "node-warnings",
            "drain-remove-or-add-a-real-server" => "drain-remove-or-add-a-backend",
            "remove" => "uninstall",
            "by-symptom" => "other-symptoms",
            "a-vip-for-haproxy" or "an-haproxy-pair-without-a-portal" => "quick-start-an-haproxy-pair-without-a-portal",
            "a-floating-ip" or "vip-tasks" => "vip-and-service-tasks",
            "split-brain-the-nodes-do-not-hear-each-other" => "split-brain-both-nodes-have-the-vip",
            "nat" => "lvs-with-nat",
            "tunnelling-tun" => "lvs-with-tunnels",
            "test-a-failover" => "rehearse-a-failover",
            "4-test-a-failover" => "4-rehearse-a-failover",
            "add-change-or-remove-a-vip" => "add-a-vip",
            "what-has-been-tested" or "what-is-proven" or "哪些功能已经过验证" => "what-is-untested",
            "start-a-service-where-the-vip-is" => "start-a-service-only-on-the-master-where-the-vip-is",
            "give-the-portal-a-new-host-name-or-url" => "change-the-portals-address-host-name-or-url",
            "sizes" => "how-many-vips-groups-and-nodes-sizes",
            _ => anchor,
        };
        if (page is not null && page.Has(renamed))
            return $"{ManualFiles.Root}/{address}#{renamed}";
        // Many problems share their code with an event. Any other name that several pages have would lead into the wrong guide.
        var holders = ManualContents.In("en").SelectMany(part => part).Where(entry => entry.Article.Has(renamed)).ToList();
        var holder = holders is [var only] ? only : holders.Find(entry => entry.Address == "problems");
        if (holder is not null)
            return $"{holder.Link}#{renamed}";
        return Successor(address) is { } successor ? $"{ManualFiles.Root}/{successor}" : null;
    }

    /// <summary>Where a task is taught now that a quick start or another page of tasks used to have.</summary>
    private static string? MovedTask(string? address, string anchor) => (address, anchor) switch
    {
        ("everyday", "move-a-group-and-release-it") => "guides/floating-ip#move-the-vip-by-hand",
        ("everyday", "give-a-group-another-preferred-node" or "ban-a-group-from-a-node") =>
            "guides/floating-ip#give-a-group-another-preferred-node-or-ban-it-from-one",
        ("everyday", "haproxy-add-a-backend-or-renew-its-tls-certificate") =>
            "guides/floating-ip#reload-or-restart-a-service-after-changing-its-configuration",
        ("everyday", "groups-and-their-services" or "vips") => "guides/floating-ip",
        ("everyday", "backends" or "health-checks" or "virtual-services") => $"guides/lvs-tasks#{anchor}",
        ("install", "the-demo" or "docker-compose" or "a-signed-repository") => "install#build-the-packages",
        ("tutorial", "6-rehearse-a-network-split") => "everyday#rehearse-a-network-split",
        ("tutorial", "7-add-a-service-and-a-watchdog") => "fencing#watchdog",
        ("guides/pair", "monitor-it" or "rehearse-an-alarm") => "everyday#monitor-a-cluster-without-a-portal",
        ("guides/pair", "patch-the-nodes") => "everyday#patch-and-reboot-each-node",
        ("guides/pair", "add-a-witness" or "add-a-portal") => $"everyday#{anchor}",
        ("zh-Hans/guides/pair", _) when ManualArticle.Find("zh-Hans/everyday")?.Has(anchor) == true => $"zh-Hans/everyday#{anchor}",
        ("guides/pair", "change-it") => "everyday#change-the-topology",
        ("guides/pair", "replace-keepalived") => "guides/keepalived#replace-keepalived-without-a-portal",
        ("guides/pair", "if-the-two-lose-contact") => "troubleshooting#split-brain-both-nodes-have-the-vip",
        ("guides/pair", "replace-a-node") => "guides/backup#replace-or-restore-a-node",
        ("guides/lvs", "keep-connections-in-a-failover") => "load-balancing#turn-on-connection-sync",
        ("guides/lvs", "keep-idle-connections") => "load-balancing#idle-timeouts",
        ("guides/lvs", "patch-and-reboot-the-machines") => "everyday#patch-and-reboot-each-node",
        _ => null,
    };

    /// <summary>Where the text of a section is now that has lost its own heading.</summary>
    private static string? MergedSection(string? address, string anchor) => (address, anchor) switch
    {
        ("agent", _) when ManualArticle.Find("cli")?.Has(anchor) == true => $"cli#{anchor}",
        ("agent", "look-at-the-cluster") => "cli#look-at-a-cluster",
        ("agent", "change-a-cluster-without-a-portal") => "cli#change-the-topology",
        ("agent", "act-on-a-node-or-group") => "cli#act-on-a-node",
        ("agent", "inspect-load-balancing") => "cli#act-on-real-servers",
        ("agent", "rehearse-and-measure-faults") => "cli#predict-and-rehearse-faults",
        ("agent", "for-other-programs-to-call") => "cli#for-probes-and-other-programs",
        ("api", "availability") => "api#status",
        ("changes", "in-the-dashboard") or ("dashboard", "change-the-configuration") => "dashboard#run-a-cluster",
        ("cli", "follow-an-operation" or "manage-access") => "cli#use-a-portal",
        ("dev/measurements", "many-vips") => "figures#many-vips-and-routed-vips",
        ("guides/lvs", "add-a-real-server-without-an-agent") => "guides/lvs#direct-routing-dr",
        ("guides/lvs", "set-it-up") => "guides/lvs#create-the-cluster",
        ("guides/lvs-nat" or "guides/lvs-tun", "set-it-up" or "prepare-the-hosts" or "next-steps") => Successor(address),
        ("guides/active-active", "set-it-up") => Successor(address),
        ("guides/active-active", "limits") => "guides/routed#limits-of-active-active-directors",
        ("guides/web-pair", "import-it") => "guides/heartbeat#import-the-files",
        ("guides/web-pair", "take-over") => "guides/heartbeat#take-over-from-heartbeat",
        ("guides/web-pair", _) => Successor(address),
        ("guides/git", "secrets") => "guides/ansible#secrets",
        ("guides/drbd", "rehearse-a-planned-move") => "guides/drbd#return-to-full-redundancy",
        ("guides/heartbeat", "before-and-after") => "guides/heartbeat#heartbeat",
        ("guides/keepalived", "before-and-after") => "guides/keepalived#vrrp",
        ("guides/keepalived", "syntax") => "guides/keepalived#nodes",
        ("guides/migration", "files-that-are-skipped-or-refused") => "guides/migration#questions",
        ("guides/pacemaker", "before-and-after") => "guides/pacemaker#resources",
        ("guides/patroni", "rehearse-a-switchover") => "guides/patroni#switch-over-and-patch-the-nodes",
        ("guides/postgresql", "get-back-to-three-copies") => "guides/postgresql#get-back-to-two-copies",
        ("guides/upgrade", "upgrade-with-a-portal") => "guides/upgrade#1-upgrade-the-portal-first",
        ("guides/upgrade", "upgrade-without-a-portal") => "guides/upgrade#2-upgrade-the-agents",
        ("monitoring", "one-message-for-an-outage" or "planned-work") => "monitoring#what-is-sent",
        ("monitoring", "delivery" or "with-a-full-database-disk") => "monitoring#delivery-and-retries",
        ("monitoring", "measure-downtime-with-a-probe") => "served#set-up-a-probe",
        ("served", "a-port-that-the-firewall-rejects") => "served#a-service-that-answers-only-on-its-own-node",
        ("figures", "each-packet") => "figures#throughput",
        ("figures", "recorded-downtime") => "served#the-downtime-of-a-failover",
        ("figures", "safety") => "limits#safety",
        _ => null,
    };

    /// <summary>What has taken the place of a page that was removed.</summary>
    private static string? Successor(string? address) => address switch
    {
        "comparison" => "concepts#compared-with-keepalived-and-pacemaker",
        "zh-Hans/comparison" => "zh-Hans/concepts#与-keepalived-和-pacemaker-的比较",
        "guides/lvs-nat" => "guides/lvs#lvs-with-nat",
        "guides/lvs-tun" => "guides/lvs#lvs-with-tunnels",
        "guides/active-active" => "guides/routed#active-active-directors",
        "guides/web-pair" => "guides/heartbeat#replace-heartbeat-on-a-web-server-pair",
        "guides/commands" => "guides/pacemaker#from-pcs-crm-and-ipvsadm",
        "guides/git" => "guides/ansible#topologies-in-git",
        "platforms" => "install#platforms",
        "draft-checks" => "changes",
        "dev/behaviour" => "dev/protocol",
        "dev/measurements" => "figures",
        _ => null,
    };
}
