using ClusterPortal.Server.Data;

namespace ClusterPortal.Server.Tests.Data;

public sealed class PostgresToolsTests
{
    [Fact]
    public async Task The_servers_own_version_goes_before_a_newer_one_and_an_older_one_is_never_used()
    {
        var (real, major) = (await PostgresTools.ForAsync("pg_dump", 1, PostgresTools.Folders, CancellationToken.None))[0];
        using var folder = new TemporaryFolder();
        string[] folders = [Claiming(major + 2), Claiming(major - 1), Path.GetDirectoryName(real)!];

        Assert.Equal([major, major + 2], (await FindAsync(major)).Select(tool => tool.Major));
        Assert.Equal(major + 2, Assert.Single(await FindAsync(major + 1)).Major);
        var missing = await Assert.ThrowsAsync<InvalidOperationException>(() => FindAsync(major + 3));
        Assert.Contains($"Install the client of PostgreSQL {major + 3}", missing.Message, StringComparison.Ordinal);

        Task<IReadOnlyList<(string Path, int Major)>> FindAsync(int server) =>
            PostgresTools.ForAsync("pg_dump", server, folders, CancellationToken.None);

        // The real program's words with another number. A shell writes the script, because this process's children could hold it open.
        string Claiming(int version)
        {
            var bin = Directory.CreateDirectory(folder[$"{version}"]).FullName;
            Tool.Run("sh", "-c", "printf '#!/bin/sh\\n%s\\n' \"$1\" >\"$0\"; chmod +x \"$0\"", Path.Combine(bin, "pg_dump"),
                $"{real} --version | sed 's/ {major}/ {version}/'");
            return bin;
        }
    }
}
