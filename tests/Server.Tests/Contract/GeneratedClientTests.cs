using ClusterPortal.Client.Model.Recipes;
using ClusterPortal.Client.Tests;
using ClusterPortal.Server.Tests.Manual;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Contract;

/// <summary>Generates clients from the OpenAPI document, and runs the programs of build/openapi/clients with them.</summary>
[Trait("Suite", "extended")]
public sealed class GeneratedClientTests(PortalFixture portal) : IClassFixture<PortalFixture>, IDisposable
{
    private static readonly string Tools = Path.Combine(ManualPage.Root, "build", "openapi");

    private static readonly ClusterTopology[] Topologies =
    [
        .. ExampleTests.Files.Select(file => Path.GetFileNameWithoutExtension(file)).Select(n => Examples.Read(n) with { Name = n }),
        .. Recipe.All.Select(r => r.Build(SampleAnswers.Answered(r)) with { Name = "recipe-" + r.Key.ToLowerInvariant() }),
    ];

    private readonly string _folder = Directory.CreateTempSubdirectory("cp").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public Task NSwag() => UseAsync("dotnet", "out/Client.dll", """
        cp "$tools/clients/Program.cs" .
        cp "$tools/clients/Client.csproj.in" Client.csproj
        env -C "$tools" dotnet nswag openapi2csclient "/input:$PWD/api.json" "/output:$PWD/Api.cs"
        dotnet build -o out --disable-build-servers -clp:ErrorsOnly "-p:Libraries=$libraries"
        """);

    [Fact]
    public async Task Openapi_typescript()
    {
        // Types do not exist at run time, so only the compiler can tell whether they describe every topology.
        await File.WriteAllTextAsync(Path.Combine(_folder, "all.mts"), $$"""
            import type { components } from './api.js';
            export const all: components['schemas']['ClusterTopology'][] =
              [{{string.Join(",\n", Topologies.Select(CanonicalJson.Write))}}];
            """);
        await UseAsync("node", "client.mjs", """
            cp "$tools/clients/client.mts" .
            ln -s "$tools/node_modules" .
            node_modules/.bin/openapi-typescript api.json --default-non-nullable=false -o api.ts
            node_modules/.bin/tsc --strict --skipLibCheck --typeRoots none --module nodenext --target es2022 client.mts all.mts
            """);
    }

    private async Task UseAsync(string runtime, string program, string build)
    {
        await File.WriteAllTextAsync(Path.Combine(_folder, "api.json"), ApiDocument.Current.Text);
        Tool.Run("env", "-C", _folder, $"tools={Tools}", $"libraries={AppContext.BaseDirectory}", "sh", "-ec", build);
        var changed = Samples.Topology(Samples.Name());
        foreach (var topology in Topologies.Append(changed).Where(topology => portal.Live.Find(topology.Name) is null))
            await portal.CreateAsync(topology);
        var before = Array.ConvertAll(Topologies, topology => CanonicalJson.Write(Stored(topology)));

        var output = Tool.Feed(await portal.TokenAsync(Roles.Admin), runtime,
            [Path.Combine(_folder, program), portal.Address.ToString(), changed.Name, .. Topologies.Select(topology => topology.Name)]);

        Assert.Equal("VIP 192.0.2.100\nplan for 4 nodes\nrevision 2\n1 change\ndrain done\n", output);
        Assert.All(Topologies, (topology, i) => Assert.Equal(before[i], CanonicalJson.Write(Stored(topology))));
        Assert.Equal(1, Stored(changed).VirtualServices[0].RealServers[^1].Weight);
        Assert.Equivalent(new ProcessCondition { Name = "proxy", Process = "haproxy" }, Stored(changed).Groups[0].Conditions![0]);
    }

    private ClusterTopology Stored(ClusterTopology topology) => portal.Live.Find(topology.Name)!.Head.Topology;
}
