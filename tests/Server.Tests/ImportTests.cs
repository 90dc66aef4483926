using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests;

[Collection(PortalCollection.Name)]
public sealed class ImportTests(PortalFixture portal) : IDisposable
{
    private readonly HttpClient _admin = portal.Admin();

    public void Dispose() => _admin.Dispose();

    [Fact]
    public async Task A_dry_run_accounts_for_every_line_and_creates_nothing()
    {
        var request = Request(Samples.Name());
        using var answer = await _admin.PostAsJsonAsync("/api/v1/import?dryRun=true", request);
        var report = (await answer.Content.ReadFromJsonAsync<ImportReport>(ContractJson.Default.Options))!;
        Assert.DoesNotContain(report.Lines, l => l.Outcome == ImportOutcome.Error);
        Assert.Equal(request.Files.Select(f => f.Name).Order(StringComparer.Ordinal), report.Lines.Select(l => l.File).Distinct().Order(StringComparer.Ordinal));
        Assert.Equal(["lvs-backup", "lvs-master", "web1", "web2"], report.Topology!.Nodes.Select(n => n.Name).Order(StringComparer.Ordinal));
        Assert.Equal(HttpStatusCode.NotFound, (await _admin.GetAsync($"/api/v1/clusters/{request.Name}")).StatusCode);
    }

    [Fact]
    public async Task An_import_is_revision_one()
    {
        var request = Request(Samples.Name());
        using var answer = await _admin.PostAsJsonAsync("/api/v1/import", request);
        Assert.Equal(HttpStatusCode.Created, answer.StatusCode);
        var topology = CanonicalJson.Read(await _admin.GetStringAsync($"/api/v1/clusters/{request.Name}/topology"));
        Assert.Equal("192.168.2.254", topology.VirtualServices[0].Address);
        Assert.Equal(QuorumPolicy.Majority, topology.Quorum.Policy);
    }

    [Fact]
    public async Task Any_revision_is_exported_in_the_formats_of_its_predecessors()
    {
        var request = Request(Samples.Name());
        using var answer = await _admin.PostAsJsonAsync("/api/v1/import", request);
        var files = (await _admin.GetFromJsonAsync<List<ExportedFile>>($"/api/v1/clusters/{request.Name}/export/heartbeat?revision=1"))!;
        Assert.Equal(["ha.cf", "haresources", "authkeys", "hosts"], files.Select(f => f.Name));
        Assert.Contains("node lvs-master", files[0].Text, StringComparison.Ordinal);
        Assert.NotEmpty(files[0].Unsaid);
        Assert.Equal(HttpStatusCode.NotFound, (await _admin.GetAsync($"/api/v1/clusters/{request.Name}/export/xml")).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await _admin.GetAsync($"/api/v1/clusters/{request.Name}/export/ipvsadm?revision=99")).StatusCode);
    }

    [Fact]
    public async Task Files_may_come_as_a_form()
    {
        using var form = new MultipartFormDataContent { { new StringContent(Samples.Name()), "name" }, { new StringContent("true"), "acceptSplitRisk" } };
        foreach (var file in Request("x").Files)
            form.Add(new ByteArrayContent(file.Content), "files", file.Name);
        using var answer = await _admin.PostAsync("/api/v1/import?dryRun=true", form);
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.NotNull((await answer.Content.ReadFromJsonAsync<ImportReport>(ContractJson.Default.Options))!.Topology);
    }

    [Fact]
    public async Task A_form_takes_answers_and_a_dry_run_returns_no_secret()
    {
        var ldirectord = Encoding.Unicode.GetBytes("\uFEFFvirtual=10.0.0.1:3306\r\n\tpasswd=\"hunter22\"\r\n");
        using var form = new MultipartFormDataContent
        {
            { new StringContent(Samples.Name()), "name" },
            { new StringContent("lb7"), "answers.name.director" },
            { new ByteArrayContent(ldirectord), "files", "pool" },
        };
        using var answer = await _admin.PostAsync("/api/v1/import?dryRun=true", form);
        var text = await answer.Content.ReadAsStringAsync();
        Assert.DoesNotContain("hunter22", text, StringComparison.Ordinal);
        Assert.Equal("lb7", JsonSerializer.Deserialize(text, ContractJson.Default.ImportReport)!.Topology!.Nodes[0].Name);
    }

    [Fact]
    public async Task Rubbish_is_refused_in_words_and_creates_nothing()
    {
        var name = Samples.Name();
        var rubbish = new byte[2_000_000];
        new Random(1).NextBytes(rubbish);
        using var answer = await _admin.PostAsJsonAsync("/api/v1/import", new ImportRequest { Name = name, Files = [new("ha.cf", rubbish)] });
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        Assert.NotEqual(0, (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("errors").GetArrayLength());
        using var large = await _admin.PostAsJsonAsync("/api/v1/import", new ImportRequest { Name = name, Files = [new("ha.cf", new byte[3_000_000])] });
        Assert.Equal(HttpStatusCode.BadRequest, large.StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await _admin.GetAsync($"/api/v1/clusters/{name}")).StatusCode);
    }

    /// <summary>What is promised has to pass every bound between a file and an agent.</summary>
    [Fact]
    public async Task Five_thousand_services_of_one_file_reach_an_agent()
    {
        var name = Samples.Name();
        var rules = string.Concat(Enumerable.Range(0, 5_000).Select(i => string.Create(CultureInfo.InvariantCulture, $"-A -t 10.{i / 250}.{i % 250}.1:80\n")
            + string.Concat(Enumerable.Range(10, 10).Select(s => string.Create(CultureInfo.InvariantCulture, $"-a -t 10.{i / 250}.{i % 250}.1:80 -r 10.{i / 250}.{i % 250}.{s}:80 -g\n")))));
        using var answer = await _admin.PostAsJsonAsync("/api/v1/import", new ImportRequest
        {
            Name = name,
            AcceptSplitRisk = true,
            Files = [new("ha.cf", "keepalive 1\ndeadtime 5\nbcast eth0\nnode lvs1\nnode lvs2\n"u8.ToArray()), new("ipvsadm.rules", Encoding.ASCII.GetBytes(rules))],
        });
        Assert.Equal(HttpStatusCode.Created, answer.StatusCode);
        await using var agent = await TestAgent.ConnectAsync(portal, name, "lvs1");
        Assert.Equal(5_000, CanonicalJson.Read((await agent.HelloAsync()).Revision!.Document).VirtualServices.Count);
    }

    private static ImportRequest Request(string name) => new()
    {
        Name = name,
        Timing = "default",
        Files = [.. Directory.EnumerateFiles(Path.Combine(AppContext.BaseDirectory, "lvs-dr-pair")).Order(StringComparer.Ordinal).Select(f => new ImportFile(Path.GetFileName(f), File.ReadAllBytes(f), "0600"))],
        Voters = [new("web1", "192.168.2.252"), new("web2", "192.168.2.253")],
    };
}
