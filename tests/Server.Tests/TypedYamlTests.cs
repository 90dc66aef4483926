using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests;

/// <summary>Topologies as people type them.</summary>
public sealed class TypedYamlTests
{
    private const string Top = "name: c\n@";
    private const string Service = "name: c\nvirtualServices: [{ name: s, @ }]";
    private const string Resource = "name: c\ngroups: [{ name: g, resources: [{ name: r, @ }] }]";

    [Theory]
    [InlineData(Service, "check: { statuses: 200, receive: True }", "check: { statuses: '200', receive: 'True' }")]
    [InlineData(Service, "check: { command: [killall, -0, +1, 007, no] }", "check: { command: [killall, '-0', '+1', '007', 'no'] }")]
    [InlineData(Service, "check: { service: HTTP, method: head, request: ~ }", "check: { service: http, method: HEAD }")]
    [InlineData(Service, "quiescent: yes", "quiescent: true")]
    [InlineData(Service, "quiescent: Off", "quiescent: false")]
    [InlineData(Service, "protocol: UDP, scheduler: WRR, port: '80', group: WRR", "protocol: udp, scheduler: wrr, port: 80, group: WRR")]
    [InlineData(Resource, "parameters: { port: 3306 }, type: a, kind: OCF", "kind: ocf, type: a, parameters: { port: '3306' }")]
    [InlineData(Resource, "kind: IP, address: 192.0.2.1/24", "kind: ip, address: 192.0.2.1, prefixLength: 24")]
    [InlineData(Resource, "kind: ip, address: 'fd00::1/64', prefixLength: 64", "kind: ip, address: 'fd00::1', prefixLength: 64")]
    [InlineData(Top, "nodes:\n- name: &n 7\n  priority: *n", "nodes: [{ name: '7', priority: 7 }]")]
    [InlineData(Top, "nodes: [&a { name: a, votes: 2 }, { name: b, <<: *a }]", "nodes: [{ name: a, votes: 2 }, { name: b, votes: 2 }]")]
    [InlineData(Top, "x-a: &a { votes: 2 }\nnodes: [{ <<: [*a, { votes: 3, name: a }] }]", "nodes: [{ name: a, votes: 2 }]")]
    [InlineData(Top, "groups: [{ name: g, failback: { mode: false } }]", "groups: [{ name: g, failback: { mode: off } }]")]
    [InlineData("@", "---\n---\nname: c\n---\n# the end\n", "name: c")]
    public void A_form_with_one_meaning_is_taken(string frame, string typed, string strict) => Assert.Equal(
        CanonicalJson.Write(CanonicalJson.Read(Yaml.ToJson(In(frame, strict)))), CanonicalJson.Write(Read(frame, typed)));

    [Theory]
    [InlineData(Top, "timing: { keepaliveMs: 1s }", "write 1000 instead")]
    [InlineData(Service, "persistence: { timeoutSeconds: 1.5 min }", "write 90 instead")]
    [InlineData(Service, "persistence: { timeoutSeconds: 5ms }", "must be a whole number")]
    [InlineData(Service, "quiescent: maybe", "must be true or false")]
    [InlineData(Service, "real_servers: []", "Did you mean realServers?")]
    [InlineData(Service, "prot: 80", "Did you mean port?")]
    [InlineData(Service, "check: { password: { fromEnv: HOME } }", "only the CLI reads")]
    [InlineData(Resource, "kind: ip, prefixlength: 24", "Did you mean prefixLength?")]
    [InlineData(Top, "---\nname: d", "Line 3, column 1: a second document")]
    [InlineData(Top, "timing:\n  keepaliveMs: 1\n\n\tdeadtimeMs: 2",
        "Line 5, column 1: this is not YAML. The line is indented with a tab")]
    [InlineData(Top, "nodes:\n\t- name: a", "Line 3, column 1: this is not YAML. The line is indented with a tab")]
    [InlineData(Top, "nodes:\n  - name: 'a'\n  \tvotes: 1", "Line 4, column 3: this is not YAML. The line is indented with a tab")]
    [InlineData("@", "# c\nname:\u00a0c\nnodes: []", "Line 2, column 6: this is not YAML. Replace the no-break")]
    [InlineData(Top, "safety\uff1afast\nnodes: []", "Line 2, column 7: this is not YAML. Replace the no-break")]
    [InlineData("@", "```yaml\nname: c\n```", "Markdown code fence")]
    [InlineData("@", "name:", "name needs a value")]
    [InlineData(Top, "timing: { <<: [1] }", "<< takes a mapping")]
    [InlineData(Top, "x-a: &a { votes: many }\nnodes:\n  - name: a\n    <<: *a", "Line 5, ")]
    public void A_refusal_says_where_and_what_to_write(string frame, string typed, string says) =>
        Assert.Contains(says, Assert.Throws<FormatException>(() => Read(frame, typed)).Message, StringComparison.Ordinal);

    [Fact]
    public void Only_real_fields_are_offered()
    {
        var message = Assert.Throws<FormatException>(() => Read(Resource, "kind: ip, netmask: 24")).Message;
        Assert.Contains("prefixLength", message, StringComparison.Ordinal);
        Assert.DoesNotMatch("identity|endsWithLease", message);
    }

    [Fact]
    public void Two_prefix_lengths_are_refused() => Assert.Contains(
        TopologyRules.Check(Read(Resource, "kind: ip, address: 192.0.2.1/24, prefixLength: 16")),
        problem => problem.Severity == "error" && problem.Message.Contains("in prefixLength", StringComparison.Ordinal));

    private static string In(string frame, string part) => frame.Replace("@", part, StringComparison.Ordinal);

    private static ClusterTopology Read(string frame, string part) => CanonicalJson.Read(Yaml.ToJsonOnSameLines(In(frame, part)));
}
