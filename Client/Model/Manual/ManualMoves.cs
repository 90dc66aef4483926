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
        var renamed = anchor switch
        {
            "problem-codes" => "problems",
            "warnings-that-change-the-verdict" => "node-warnings",
            "drain-remove-or-add-a-real-server" => "drain-remove-or-add-a-backend",
            "remove" => "uninstall",
            "by-symptom" => "other-symptoms",
            "a-vip-for-haproxy" => "an-haproxy-pair-without-a-portal",
            "a-floating-ip" => "vip-tasks",
            "split-brain-the-nodes-do-not-hear-each-other" => "split-brain-both-nodes-have-the-vip",
            "nat" => "lvs-with-nat",
            "tunnelling-tun" => "lvs-with-tunnels",
            "test-a-failover" => "rehearse-a-failover",
            "4-test-a-failover" => "4-rehearse-a-failover",
            _ => anchor,
        };
        if (page is not null && page.Has(renamed))
            return $"{ManualFiles.Root}/{address}#{renamed}";
        // Many problems share their code with an event. Any other name that several pages have would lead into the wrong guide.
        var holders = ManualContents.In("en").SelectMany(part => part).Where(entry => entry.Article.Has(renamed)).ToList();
        var holder = holders is [var only] ? only : holders.Find(entry => entry.Address == "problems");
        return holder is not null ? $"{holder.Link}#{renamed}" : (page, address) switch
        {
            (null, "draft-checks") => ManualFiles.Root + "/changes",
            (null, "dev/behaviour") => ManualFiles.Root + "/dev/protocol",
            _ => null,
        };
    }
}
