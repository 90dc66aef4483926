using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Manual;

/// <summary>Python's jsonschema judges the schema that editors get.</summary>
[Trait("Suite", "extended")]
public sealed class FileSchemaTests
{
    private const string Validator = """
        import json, sys
        from jsonschema import Draft202012Validator as Validator
        schema, *documents = json.load(sys.stdin)
        Validator.check_schema(schema)
        for document in documents:
            print(next((error.json_path for error in Validator(schema).iter_errors(document)), "valid"))
        """;

    [Fact]
    public void The_examples_their_exports_and_secret_references_are_valid()
    {
        var examples = ExampleTests.Files.Select(file => File.ReadAllText(Path.Combine(ManualPage.Root, file))).ToList();
        string[] files =
        [
            .. examples,
            .. examples.Select(yaml => Yaml.FromJson(CanonicalJson.Write(CanonicalJson.Read(Yaml.ToJson(yaml))))),
            "name: c\n" + new ManualPage("docs/guides/ansible.md").YamlBlocks.Single(),
            """
            name: c
            x-check: &check { statuses: 200, password: { fromEnv: A }, command: [probe, -0, --token, { fromFile: b }] }
            virtualServices: [{ name: s, check: *check, realServers: [{ address: 192.0.2.1, check: *check }] }]
            """,
        ];
        Assert.Equal(files.Select(_ => "valid"), Judge(files));
    }

    [Fact]
    public void Mistakes_are_found() => Assert.Equal(
        ["$.nodes[0]", "$.safety", "$.groups[0].resources[0]", "$.alerts.webhooks[0]", "$.name"],
        Judge(
            "{ name: c, nodes: [{ name: a, priorty: 1 }] }",
            "{ name: c, safety: quick }",
            "{ name: c, groups: [{ name: g, resources: [{ kind: ip, name: v }] }] }",
            "{ name: c, alerts: { webhooks: [{ fromVault: a }] } }",
            "{ name: { fromEnv: A } }"));

    private static string[] Judge(params string[] files) =>
        Tool.Feed($"[{TopologyFileSchema.Text},{string.Join(',', files.Select(Yaml.ToJson))}]", "/usr/bin/python3", "-c", Validator)
            .Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
