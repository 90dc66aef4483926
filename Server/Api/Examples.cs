using System.Text.Json.Nodes;

namespace ClusterPortal.Server.Api;

/// <summary>The requests that Swagger UI fills in. They use the names of the demo's cluster.</summary>
internal static class Examples
{
    public const string Topology =
        """
        {
          "name": "example",
          "nodes": [
            { "name": "lb1", "priority": 200, "roles": ["director"], "addresses": [{ "path": "lan", "address": "192.0.2.11" }] },
            { "name": "lb2", "priority": 100, "roles": ["director"], "addresses": [{ "path": "lan", "address": "192.0.2.12" }] },
            { "name": "web1", "roles": ["real-server"], "addresses": [{ "path": "lan", "address": "192.0.2.21" }] }
          ],
          "paths": [{ "name": "lan", "kind": "unicast" }],
          "groups": [{ "name": "vip", "resources": [{ "kind": "ip", "name": "vip", "address": "192.0.2.100" }, { "kind": "director", "name": "table" }] }],
          "virtualServices": [{
            "name": "http", "group": "vip", "address": "192.0.2.100", "port": 80, "scheduler": "wlc",
            "realServers": [{ "address": "192.0.2.21" }]
          }]
        }
        """;

    public const string EnrollmentToken = """{ "cluster": "lvs-dr-pair", "node": "lvs-master", "kind": "agent", "minutes": 60 }""";

    public const string Drill =
        """
        { "name": "one link", "steps": [{ "name": "cut", "cuts": [{ "from": "lvs-master", "to": "lvs-backup" }], "seconds": 15 }] }
        """;

    public const string Demonstration = """{ "verb": "kill", "node": "lvs-master" }""";

    public const string User = """{ "role": "operator", "password": "a long sentence is a good password" }""";

    public const string Token = """{ "name": "ci", "role": "viewer", "days": 90 }""";

    public const string SignIn = """{ "name": "admin", "password": "a long sentence is a good password" }""";

    public const string SignInLink = """{ "name": "ada", "role": "operator" }""";

    public const string Enroll =
        """{ "token": "cpe_0123456789abcdef", "node": "lvs-master", "publicKey": "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE…" }""";

    /// <summary>ha.cf: keepalive 1, deadtime 10, bcast eth0, node lb1 lb2. haresources: lb1 192.0.2.100/24/eth0.</summary>
    public const string Import =
        """
        {
          "name": "imported", "timing": "default", "acceptSplitRisk": true,
          "files": [
            { "name": "ha.cf", "content": "a2VlcGFsaXZlIDEKZGVhZHRpbWUgMTAKYmNhc3QgZXRoMApub2RlIGxiMSBsYjIK" },
            { "name": "haresources", "content": "bGIxIDE5Mi4wLjIuMTAwLzI0L2V0aDAK" }
          ]
        }
        """;

    /// <value>The cluster that <see cref="Topology"/> creates, so that no example replaces or deletes the demo's.</value>
    public static ParameterExample OwnCluster { get; } = new("cluster", "example");

    public static JsonNode? InPath(string parameter) => parameter switch
    {
        "cluster" => (JsonNode)"lvs-dr-pair",
        "service" => "http",
        "number" => 1,
        "format" => "yaml",
        _ => null,
    };

    public static PartExample Part(string list) => list switch
    {
        "nodes" => new("lvs-backup", """{ "priority": 90 }""", """
            { "name": "web3", "roles": ["real-server"], "addresses": [{ "path": "lan", "address": "192.168.2.249" }] }
            """),
        "paths" => new("lan", """{ "port": 695 }""", """{ "name": "second", "kind": "broadcast", "interface": "eth0", "port": 696 }"""),
        "virtualServices" => new("http", """{ "scheduler": "wlc" }""", """
            { "name": "https", "group": "web", "address": "192.168.2.254", "port": 443, "realServers": [{ "address": "192.168.2.252" }] }
            """),
        "groups" => new("web", """{ "stickiness": 200 }""", """
            { "name": "second", "resources": [{ "kind": "ip", "name": "second-vip", "address": "192.168.2.240" }] }
            """),
        "fenceDevices" => new("ipmi", """{ "timeoutMs": 30000 }""", """
            { "name": "ipmi", "agent": "fence_ipmilan", "nodes": ["lvs-master"], "parameters": { "ip": "192.168.2.10" } }
            """),
        "pingGroups" => new("gateway", """{ "addresses": ["192.168.2.1"] }""", """{ "name": "router", "addresses": ["192.168.2.1"] }"""),
        _ => new("192.168.2.252:80", """{ "upperThreshold": 1000 }""", """{ "name": "web3", "address": "192.168.2.249" }"""),
    };

    /// <param name="Name">The part that is read, patched and removed.</param>
    /// <param name="Added">Another part, for PUT.</param>
    internal sealed record PartExample(string Name, string Patch, string Added)
    {
        public string AddedName => (string)JsonNode.Parse(Added)!["name"]!;
    }
}
