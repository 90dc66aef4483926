using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>A file that reaches the portal, through the CLI or REST, while a node is out of service and a server is drained.</summary>
[Collection(PortalCollection.Name)]
[Trait("Suite", "extended")]
public sealed class WorkInProgressTests(PortalFixture portal) : IAsyncLifetime
{
    private const string Json = "application/json";

    private readonly CliUser _user = new();
    private readonly string _name = Samples.Name();

    private ClusterTopology Idle => Samples.Topology(_name) with { Description = "first" };

    private ClusterTopology Busy => ServiceEdits.Drain(ServiceEdits.TakeOut(Idle, "lb1"), "http/192.0.2.22:80");

    public async Task InitializeAsync()
    {
        _user.Variables["CLUSTERPORTAL_URL"] = portal.Address.ToString();
        _user.Variables["CLUSTERPORTAL_TOKEN"] = await portal.TokenAsync(Roles.Admin);
        _user.Variables["CLUSTERPORTAL_CLUSTER"] = _name;
        await portal.CreateAsync(Idle);
    }

    public Task DisposeAsync()
    {
        _user.Dispose();
        return Task.CompletedTask;
    }

    [Theory]
    [InlineData("c.yaml")]
    [InlineData("c.json")]
    public async Task A_written_file_still_matches_and_its_edit_ends_nothing(string name)
    {
        var text = name == "c.json" ? SparseJson.Write(Idle) : Yaml.FromJson(SparseJson.Write(Idle));
        var file = _user.Write(name, text);
        await _user.OkAsync("apply", "-f", file);
        await SaveAsync(Busy);

        var planned = await _user.RunAsync(0, ["plan", "-f", file, "--check", "--allow", "none"]);
        Assert.Contains("lb1 stays out of service", planned.Errors, StringComparison.Ordinal);
        await _user.OkAsync("apply", "-f", _user.Write(name, Edited(text)), "--allow", "none");
        AssertStored(Busy with { Description = "edited" });
    }

    [Theory]
    [InlineData("--format=yaml")]
    [InlineData("--format=json")]
    [InlineData("--short")]
    public async Task A_restore_undoes_only_the_other_changes(string form)
    {
        var file = _user.Write("export", await _user.OkAsync("export", form));
        await SaveAsync(Busy with { Description = "later" });

        await _user.OkAsync("apply", "-f", file, "--allow", "none");
        AssertStored(Busy);
    }

    [Fact]
    public async Task A_restored_export_is_still_outdated_when_it_is_edited()
    {
        // Unlike the command's export, a download says "drain: false".
        using var admin = portal.Admin();
        var exported = $"{JsonNode.Parse(await admin.GetStringAsync($"/api/v1/clusters/{_name}/export/yaml"))![0]!["text"]}";
        await SaveAsync(Busy);
        await _user.OkAsync("apply", "-f", _user.Write("c.yaml", exported), "--allow", "none");

        await _user.RunAsync(7, ["apply", "-f", _user.Write("c.yaml", Edited(exported)), "--allow", "none"]);
        AssertStored(Busy);
    }

    [Fact]
    public async Task An_edit_that_removes_the_fields_ends_the_work()
    {
        await SaveAsync(Busy);

        await _user.OkAsync("edit", "--remove", "/nodes/lb1/outOfService", "--remove", "/nodes/lb1/standby",
            "--remove", "/virtualServices/http/realServers/192.0.2.22:0/drain");
        AssertStored(Idle);
    }

    [Fact]
    public async Task A_PUT_keeps_the_work_that_it_does_not_mention()
    {
        using var admin = portal.Admin();
        var exported = JsonNode.Parse(await admin.GetStringAsync($"/api/v1/clusters/{_name}/export/yaml"))![0]!["text"];
        await SaveAsync(Busy);

        await PutAsync("", $"{exported}", "application/yaml");
        await PutAsync("", SparseJson.Write(Idle));
        await PutAsync("?keep=unlisted", SparseJson.Write(Idle));
        await PutAsync("?keep=all", CanonicalJson.Write(Idle));
        await PutAsync("?keep=everything", SparseJson.Write(Idle), expected: HttpStatusCode.BadRequest);
        AssertStored(Busy);
    }

    [Fact]
    public async Task So_does_the_PUT_of_a_part_but_a_patch_can_remove_the_field()
    {
        const string server = "/virtual-services/http/real-servers/192.0.2.22:80";
        var stopped = Busy with { Groups = [Busy.Groups[0] with { Disabled = true }] };
        var file = JsonNode.Parse(SparseJson.Write(Idle))!;
        await SaveAsync(stopped);

        await SendAsync(HttpMethod.Put, "/nodes/lb1", $"{file["nodes"]![0]}");
        await SendAsync(HttpMethod.Put, "/groups/vip", $"{file["groups"]![0]}");
        await SendAsync(HttpMethod.Put, server, """{"address":"192.0.2.22"}""");
        AssertStored(stopped);
        await SendAsync(HttpMethod.Patch, server, """{"drain":null}""");
        AssertStored(ServiceEdits.Undrain(stopped, "http/192.0.2.22:80"));
    }

    [Fact]
    public async Task A_pipeline_does_not_start_a_stopped_group()
    {
        await _user.OkAsync("stop", "vip");
        await _user.OkAsync("apply", "-f", _user.Write("c.json", Edited(SparseJson.Write(Idle))));
        Assert.True(portal.Live.Find(_name)!.Head.Topology.Groups[0].Disabled);

        await _user.OkAsync("edit", "--remove", "/groups/vip/disabled");
        AssertStored(Idle with { Description = "edited" });
    }

    private static string Edited(string text) => text.Replace("first", "edited", StringComparison.Ordinal);

    private void AssertStored(ClusterTopology expected) =>
        Assert.Empty(TopologyDiff.Compute(expected, portal.Live.Find(_name)!.Head.Topology));

    private async Task SaveAsync(ClusterTopology topology)
    {
        using var answer = await portal.ChangeAsync(_name, _ => topology);
        answer.EnsureSuccessStatusCode();
    }

    private Task<JsonNode> PutAsync(string query, string body, string type = Json, HttpStatusCode expected = HttpStatusCode.OK) =>
        SendAsync(HttpMethod.Put, "/topology" + query, body, type, expected);

    private async Task<JsonNode> SendAsync(
        HttpMethod method, string path, string body, string type = Json, HttpStatusCode expected = HttpStatusCode.OK)
    {
        using var admin = portal.Admin();
        using var request = new HttpRequestMessage(method, $"/api/v1/clusters/{_name}{path}");
        request.Content = new StringContent(body, Encoding.UTF8, type);
        request.Headers.Add("If-Match", portal.Live.Find(_name)!.Head.ETag);
        using var answer = await admin.SendAsync(request);
        Assert.Equal(expected, answer.StatusCode);
        return (await answer.Content.ReadFromJsonAsync<JsonNode>())!;
    }
}
