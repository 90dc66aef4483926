using System.Text.RegularExpressions;

namespace ClusterPortal.Journey.Tests;

[Trait("Suite", "extended")]
public sealed partial class PackagedManualTests
{
    [Fact]
    public void Every_link_leads_to_a_file_of_the_package()
    {
        var tree = Directory.CreateTempSubdirectory("cp");
        try
        {
            var package = Directory.GetFiles(Repository.PathOf("out/packages"), "clusterportal-agent_*.deb")[0];
            Tool.Run("dpkg-deb", "--extract", package, tree.FullName);

            var targets = tree.EnumerateFiles("*.md", SearchOption.AllDirectories).SelectMany(TargetsOf).ToList();

            Assert.Contains(targets, target => target.EndsWith("/CHANGELOG.md.gz", StringComparison.Ordinal));
            Assert.DoesNotContain(targets, target => !Path.Exists(target));
        }
        finally
        {
            tree.Delete(recursive: true);
        }
    }

    private static IEnumerable<string> TargetsOf(FileInfo page) =>
        LocalLink().Matches(File.ReadAllText(page.FullName)).Select(link => Path.GetFullPath(link.Value, page.DirectoryName!));

    [GeneratedRegex(@"(?<=\]\()[^)#:\s]+(?=[#)])", RegexOptions.None, 10_000)]
    private static partial Regex LocalLink();
}
