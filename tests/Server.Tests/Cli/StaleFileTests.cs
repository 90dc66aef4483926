using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>A file that is older than the cluster does not silently undo what was changed since.</summary>
[Collection(PortalCollection.Name)]
[Trait("Suite", "extended")]
public sealed class StaleFileTests(PortalFixture portal) : IAsyncLifetime
{
    private const string Undone = "added /groups/vip/resources/second";

    private readonly CliUser _user = new();
    private readonly string _name = Samples.Name();

    private long Revision => portal.Live.Find(_name)!.Head.Revision.Number;

    public async Task InitializeAsync()
    {
        _user.Variables["CLUSTERPORTAL_URL"] = portal.Address.ToString();
        _user.Variables["CLUSTERPORTAL_TOKEN"] = await portal.TokenAsync(Roles.Admin);
        _user.Variables["CLUSTERPORTAL_CLUSTER"] = _name;
        await portal.CreateAsync(Samples.Topology(_name) with { Description = "first" });
    }

    public Task DisposeAsync()
    {
        _user.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task A_terminal_asks_the_flag_refuses_and_ones_own_changes_do_not_count()
    {
        var exported = await _user.OkAsync("export");
        var file = _user.Write("c.yaml", exported.Replace("first", "mine", StringComparison.Ordinal));
        await _user.OkAsync("apply", "-f", file);
        await _user.OkAsync("apply", "-f", _user.Write("c.yaml", Edited(exported)), "--allow", "none");
        await AddVipAsync();

        var refused = await _user.RunAsync(7, ["apply", "-f", file, "--allow", "interruption"]);
        Assert.Contains(Undone, refused.Errors, StringComparison.Ordinal);
        // The VIP is shown without its default values.
        Assert.Contains("second:\n    kind: ip\n    address: 192.0.2.101\n    name: second\n", refused.Out, StringComparison.Ordinal);
        Assert.DoesNotMatch(new Regex("TimeoutMs|arpBurst", RegexOptions.None, TimeSpan.FromSeconds(5)), refused.Out);
        Assert.Equal((1, 4), (await _user.AnswerAsync("", "apply", "-f", file), Revision));
        Assert.Equal((0, 5), (await _user.AnswerAsync("y", "apply", "-f", file), Revision));
    }

    [Fact]
    public async Task A_script_with_an_old_JSON_export_is_warned_and_goes_on()
    {
        var file = _user.Write("c.json", await _user.OkAsync("export", "-o", "json"));
        await AddVipAsync();
        Assert.Contains(Undone, (await _user.RunAsync(0, ["apply", "-f", file])).Errors, StringComparison.Ordinal);
        Assert.Equal(3, Revision);
    }

    [Fact]
    public async Task A_file_from_git_goes_ahead_and_lists_what_it_undoes()
    {
        var file = _user.Write("c.json", CanonicalJson.Write(Samples.Topology(_name) with { Description = "from git" }));
        await _user.OkAsync("apply", "-f", file);
        await AddVipAsync();

        await _user.RunAsync(7, ["apply", "-f", file, "--allow", "interruption"]);
        Assert.Contains(Undone, (await _user.RunAsync(0, ["apply", "-f", file])).Errors, StringComparison.Ordinal);
        Assert.Equal(4, Revision);
    }

    [Fact]
    public async Task REST_refuses_an_edited_export_that_would_erase_a_later_change()
    {
        var exported = await DownloadAsync();
        await AddVipAsync();

        var (status, text) = await PutAsync(Edited(exported), "");
        Assert.Equal((HttpStatusCode.Conflict, 2), (status, Revision));
        Assert.Contains("/groups/vip/resources/second", text, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, (await PutAsync(exported, "")).Status);
        await AddVipAsync();
        Assert.Equal(HttpStatusCode.OK, (await PutAsync(Edited(exported), "?allow=stop")).Status);
        Assert.Equal(5, Revision);
    }

    [Theory]
    [InlineData("short")]
    [InlineData("json")]
    [InlineData("downloaded")]
    [InlineData("numbered")]
    public async Task An_outdated_export_is_restored_unless_it_was_edited(string kind)
    {
        var before = await DownloadAsync();
        var exported = kind switch
        {
            "short" => await _user.OkAsync("export", "--short"),
            "json" => await _user.OkAsync("export", "-o", "json"),
            "numbered" => $"# ClusterPortal revision 1-{portal.Live.Find(_name)!.Head.Revision.Hash[..12]}.\n{before.Split('\n', 2)[1]}",
            _ => before,
        };
        using var theirs = await portal.ChangeAsync(_name, t => t with { Nodes = [.. t.Nodes.Select(n => n with { Priority = 7 })] });

        var refused = await _user.RunAsync(7, ["apply", "-f", _user.Write("edited", Edited(exported))]);
        Assert.Contains("would undo", refused.Errors, StringComparison.Ordinal);
        await _user.OkAsync("apply", "-f", _user.Write("unchanged", exported), "--allow", "none");
        Assert.Equal((3, before), (Revision, await DownloadAsync()));
    }

    private static string Edited(string export) => export.Replace("first", "edited", StringComparison.Ordinal);

    private async Task<string> DownloadAsync()
    {
        using var admin = portal.Admin();
        return $"{JsonNode.Parse(await admin.GetStringAsync($"/api/v1/clusters/{_name}/export/yaml"))![0]!["text"]}";
    }

    private async Task<(HttpStatusCode Status, string Text)> PutAsync(string yaml, string query)
    {
        using var admin = portal.Admin();
        using var request = new HttpRequestMessage(HttpMethod.Put, $"/api/v1/clusters/{_name}/topology{query}");
        request.Content = new StringContent(yaml, Encoding.UTF8, "application/yaml");
        request.Headers.TryAddWithoutValidation("If-Match", portal.Live.Find(_name)!.Head.ETag);
        using var answer = await admin.SendAsync(request);
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }

    private async Task AddVipAsync()
    {
        var vip = new IpResource { Name = "second", Address = "192.0.2.101" };
        using var answer = await portal.ChangeAsync(
            _name, t => t with { Groups = [t.Groups[0] with { Resources = [.. t.Groups[0].Resources, vip] }] });
        answer.EnsureSuccessStatusCode();
    }
}
