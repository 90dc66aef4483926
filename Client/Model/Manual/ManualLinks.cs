namespace ClusterPortal.Client.Model.Manual;

/// <summary>The section of the manual that explains a page of the dashboard, or a problem.</summary>
public static class ManualLinks
{
    /// <param name="section">The page's name in its address.</param>
    public static string OfPage(string section) => ManualFiles.Root + section switch
    {
        "map" => "/dashboard#run-a-cluster",
        "groups" => "/placement",
        "nodes" => "/agent",
        "services" or "drift" => "/load-balancing",
        "connectivity" => "/quorum#heartbeat-paths",
        "events" => "/events",
        "failover" or "operations" => "/dashboard#pages",
        "incidents" => "/dashboard#incidents",
        "mail" => "/portal#the-mail-server",
        "what-if" => "/dashboard#predict-and-rehearse-failures",
        "topology" or "settings" => "/topology",
        "alerts" or "alerting" => "/monitoring#alerts",
        "revisions" => "/changes",
        "new" => "#set-up",
        "import" => "/guides/migration",
        "watch" => "/guides/watch",
        "adopt" => "/install#nodes",
        "access" or "password" => "/security#users-and-tokens",
        "audit" => "/security#audit-log",
        _ => "",
    };

    /// <param name="code">A problem's code or a node's warning.</param>
    public static string OfProblem(string code) => $"{ManualFiles.Root}/problems#{Uri.EscapeDataString(code)}";
}
