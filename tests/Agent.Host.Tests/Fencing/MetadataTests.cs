using System.Text.Json;
using System.Text.RegularExpressions;
using ClusterPortal.Agent.Host.Inspection.Readiness;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Fencing;

/// <summary>The metadata of the distribution's agents, and topologies checked against it.</summary>
public sealed partial class MetadataTests(ITestOutputHelper output)
{
    private const string Ocf = "/usr/lib/ocf/resource.d/heartbeat";

    [FoundFact(StandInDevice.Library)]
    [Trait("Suite", "soak")]
    public void Every_agent_of_both_packages_is_understood()
    {
        var ocf = Describe("resource-agents", Ocf + "/", "ocf:heartbeat:");
        var fence = Describe("fence-agents", "/usr/sbin/fence_", "");
        Assert.True(ocf.Count > 100 && fence.Count > 50);
        // fence_ack_manual is a tool for people, without metadata.
        Assert.Equal(["fence_ack_manual"], ocf.Concat(fence).Where(a => a.Value is null).Select(a => a.Key));
        Assert.All(ocf.Values, m => Assert.True(m!.TimeoutMs("start") > 0 && m.TimeoutMs("stop") > 0));
        Assert.All(fence.Values.OfType<AgentMetadata>(), m => Assert.True(m.Has("off") || m.Has("reboot")));
        var all = ocf.Values.Concat(fence.Values).OfType<AgentMetadata>().ToList();
        var largest = all.Max(m => JsonSerializer.Serialize(
            new CommandResult(Ok: true) { Description = new(Installed: true, m) }, ContractJson.Default.CommandResult).Length);
        Assert.InRange(largest, 1_000, 32_000);
        output.WriteLine($"{ocf.Count} OCF agents, {fence.Count} fence agents, {all.Sum(m => m.Parameters.Count)} parameters, "
            + $"largest answer {largest} characters");
    }

    /// <summary>Fails when a newer package brings another agent that calls Pacemaker's tools.</summary>
    [FoundFact(Ocf + "/Dummy")]
    public void Every_agent_that_calls_Pacemaker_is_named_or_known_to_work_without_it()
    {
        string[] working = ["Stateful", "VirtualDomain", "Xen", "conntrackd", ".ocf-shellfuncs"];
        var worst = new Dictionary<string, string> { ["rep_mode"] = "sync", ["IS_ERS"] = "true" };
        var callers = Directory.GetFiles(Ocf).Where(f => PacemakerTool().IsMatch(File.ReadAllText(f))).Select(f => Path.GetFileName(f))
            .Except(working, StringComparer.Ordinal).ToList();
        Assert.NotEmpty(callers);
        Assert.DoesNotContain(callers, type => AgentSupport.OfOcf("heartbeat", type, worst, promotable: true) is null);
        Assert.Null(AgentSupport.OfOcf("heartbeat", "pgsql", new Dictionary<string, string>()));
    }

    [FoundFact(Ocf + "/Filesystem")]
    public void A_resource_is_checked_against_its_agent()
    {
        var resource = new OcfResource
        {
            Name = "data",
            Type = "Filesystem",
            StopTimeoutMs = 30_000,
            MonitorTimeoutMs = 40_000,
            Parameters = new Dictionary<string, string> { ["device"] = "/dev/x", ["fstype"] = "xfs", ["dir"] = "/", ["fast_stop"] = "2" },
        };
        Assert.Equal(
            ["parameter-missing /parameters", "parameter-unknown /parameters/dir", "parameter-value /parameters/fast_stop",
                "timeout-below-advice /stopTimeoutMs"],
            Codes(MetadataRules.Check(resource, InstalledAgents.Describe("ocf:heartbeat:Filesystem").Metadata!, "")));
    }

    [FoundFact("/usr/sbin/fence_apc")]
    public void A_fence_device_may_use_old_names_and_needs_no_plug()
    {
        var metadata = InstalledAgents.Describe("fence_apc").Metadata!;
        var parameters = new Dictionary<string, string> { ["ipaddr"] = "192.0.2.1", ["login"] = "apc", ["power-wait"] = "5" };
        var device = new FenceDevice { Name = "pdu", Agent = "fence_apc", Parameters = parameters };
        Assert.Empty(MetadataRules.Check(device, metadata, ""));
        parameters.Remove("login");
        Assert.Equal(["parameter-missing /parameters", "parameter-unknown /plugParameter", "action-unknown /agentAction"],
            Codes(MetadataRules.Check(device with { PlugParameter = "outlet", AgentAction = "diag" }, metadata, "")));
    }

    [Theory]
    [InlineData("true")]
    [InlineData("/bin/true")]
    [InlineData("ocf:..:../../../bin/true")]
    [InlineData("ocf:heartbeat:")]
    [InlineData("fence_absent")]
    [InlineData(null)]
    public async Task Only_installed_agents_are_run(string? name) =>
        Assert.Equal(new AgentDescription(Installed: false, Metadata: null), (await InstalledAgents.DescribeAsync(name)).Description);

    [Theory]
    [InlineData("")]
    [InlineData("usage: agent start|stop")]
    [InlineData("<html/>")]
    [InlineData("<resource-agent><parameters>")]
    [InlineData("<!DOCTYPE r [<!ENTITY e 'x'>]><resource-agent>&e;</resource-agent>")]
    public void Other_output_is_not_metadata(string text) => Assert.Null(MetadataXml.Read(text));

    [Fact]
    public void Long_metadata_is_cut_and_odd_times_are_left_out()
    {
        var parameters = Enumerable.Range(0, 300)
            .Select(i => $"<parameter name='p{i}'><shortdesc>{new string('x', 999)}</shortdesc></parameter>");
        var metadata = MetadataXml.Read($"""
            <resource-agent>{string.Concat(parameters)}<action/>
            <action name="start" timeout="2min"/><action name="stop" timeout="99999999999h"/><action name="monitor" timeout="15"/>
            </resource-agent>
            """)!;
        Assert.Equal((256, 201), (metadata.Parameters.Count, metadata.Parameters[0].Summary.Length));
        Assert.Equal([120_000, null, 15_000], metadata.Actions.Select(a => a.TimeoutMs));
    }

    private static IEnumerable<string> Codes(IEnumerable<ValidationProblem> problems) => problems.Select(p => $"{p.Code} {p.Pointer}");

    private static Dictionary<string, AgentMetadata?> Describe(string package, string start, string prefix) =>
        ProgramRun.Run(new ProgramCall("dpkg", "-L", package), TimeSpan.FromMinutes(1)).Output.Split('\n')
            .Where(path => path.StartsWith(start, StringComparison.Ordinal) && !path.Contains("/.", StringComparison.Ordinal))
            .Select(path => prefix + Path.GetFileName(path)).AsParallel().WithDegreeOfParallelism(2)
            .Select(name => (name, InstalledAgents.Describe(name).Metadata)).ToDictionary(StringComparer.Ordinal);

    [GeneratedRegex(@"\b(crm_(attribute|node|resource|master|mon)|attrd_updater|ocf_promotion_score)\b",
        RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex PacemakerTool();
}
