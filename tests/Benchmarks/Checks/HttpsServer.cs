namespace ClusterPortal.Benchmarks.Checks;

/// <summary>nginx on the first host, with TLS 1.3 and a self-signed P-256 certificate.</summary>
internal static class HttpsServer
{
    public const int Port = 8443;

    /// <summary>It logs two bytes for each answer.</summary>
    public static void Start(AgentCluster cluster)
    {
        Authority.Issue(cluster.PathOf(""), TimeSpan.FromDays(30), trusted: false);
        File.WriteAllText(cluster.PathOf("nginx.conf"), $$"""
            master_process off; pid nginx.pid; events {}
            http {
                log_format dot .; access_log answers dot;
                ssl_protocols TLSv1.3; ssl_certificate certificate.pem; ssl_certificate_key key.pem;
                server { listen {{Port}} ssl; return 200 "test Page"; }
            }
            """);
        cluster.Run(1, $"nginx -p {cluster.PathOf("")} -e errors -c nginx.conf");
    }
}
