namespace ClusterPortal.Server.Tests.Data;

/// <summary>A portal's private database moves from the system's PostgreSQL to a newer one from conda-forge.</summary>
[Trait("Suite", "soak")]
public sealed class DatabaseUpgradeTests : IDisposable
{
    private const string Micromamba = "/usr/local/bin/micromamba";

    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    private string Data => _folder + "/portal";

    private string Successor => _folder + "/successor";

    [FoundFact(Micromamba)]
    public async Task The_data_moves_once_the_portal_is_stopped_and_the_old_directory_is_kept()
    {
        Tool.Run("chmod", "755", _folder);
        await Child.RunAsync(0, Micromamba, "create", "-yq", "-p", Successor, "--override-channels", "-c", "conda-forge", "postgresql=17");
        var address = $"http://{Loopback.Next()}:5080";
        string token, old;
        using (var portal = new Child(Line("--urls", address)))
        {
            await portal.SaysAsync("PostgreSQL 17 is installed");
            token = (await Child.RunAsync(0, Line("admin-token"))).Trim();
            old = $"{Data}/pg.{await VersionAsync()}";
            Assert.Contains("database is running", await Child.RunAsync(1, Line("upgrade-database")), StringComparison.Ordinal);
            await StopAsync(portal);
        }

        await using (new FileStream(Data + "/pg/data/postgresql.conf", FileMode.Open, FileAccess.Read, FileShare.None))
            Assert.Contains("being upgraded", await Child.RunAsync(1, Line("--urls", address)), StringComparison.Ordinal);
        Directory.CreateDirectory(Data + "/pg.new/left-by-an-earlier-attempt");
        Assert.Contains($"The old database is in {old}", await Child.RunAsync(0, Line("upgrade-database")), StringComparison.Ordinal);
        Assert.Equal([Data + "/pg", old], Directory.GetDirectories(Data, "pg*").Order(StringComparer.Ordinal));
        Assert.Equal("17", await VersionAsync());
        Assert.Contains("no newer one", await Child.RunAsync(0, Line("upgrade-database")), StringComparison.Ordinal);

        Directory.Move(Data + "/pg", Data + "/pg.verified"); // as after a power loss between the renames
        using (var portal = new Child(Line("--urls", address)))
        {
            await portal.SaysAsync("Now listening");
            await Child.RunAsync(0, "curl", "-fsS", "--noproxy", "*", "-H", "Authorization: Bearer " + token, address + "/api/v1/tokens");
            await StopAsync(portal);
        }

        Directory.Delete(Successor, recursive: true);
        Assert.Contains("needs PostgreSQL 17", await Child.RunAsync(1, Line("--urls", address)), StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private string[] Line(params string[] arguments) =>
        ["env", $"PATH={Environment.GetEnvironmentVariable("PATH")}:{Successor}/bin", .. PortalProgram.Command, .. arguments,
            "--DataDirectory", Data];

    private async Task<string> VersionAsync() => (await File.ReadAllTextAsync(Data + "/pg/data/PG_VERSION")).Trim();

    private async Task StopAsync(Child portal)
    {
        Tool.Run("kill", portal.Id.ToString(System.Globalization.CultureInfo.InvariantCulture));
        await Wait.UntilAsync(() => Task.FromResult(!File.Exists(Data + "/pg/data/postmaster.pid")), "PostgreSQL has stopped");
    }
}
