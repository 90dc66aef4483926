using System.Text.RegularExpressions;
using ClusterPortal.Server.Tests.Manual;
using ClusterPortal.Tests.Support;

namespace ClusterPortal.Server.Tests;

/// <summary>How the package's launcher reads server.conf. In place of the portal, it starts a program that prints one setting.</summary>
public sealed partial class ServerConfTests
{
    [Theory]
    [InlineData("ConnectionString:Portal=Password=S3CRET", "line 2: ConnectionString:Portal is not a setting")]
    [InlineData("Mail:Host=S3CRET", "line 2: Mail:Host is not a setting")]
    [InlineData("MAIL__HOST=S3CRET", "line 2: MAIL__HOST is not a setting")]
    [InlineData("Public_Url=S3CRET", "line 2: Public_Url is not a setting")]
    [InlineData("Mail.Password=S3CRET", "line 2: Mail.Password is ignored")]
    [InlineData("public-url = S3CRET", "line 2: public-url is ignored")]
    [InlineData("Logging:LogLevl:Default=S3CRET", "line 2: Logging:LogLevl:Default is not a setting")]
    [InlineData("URL=S3CRET", "line 2: URL is not a setting")]
    public void A_mistake_is_a_warning_without_the_value(string line, string warning)
    {
        var output = Launch($"Mail:From=started\n{line}");

        Assert.Contains(warning, output, StringComparison.Ordinal);
        Assert.DoesNotContain("S3CRET", output, StringComparison.Ordinal);
        Assert.EndsWith("started\n", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\uFEFF# saved on Windows\r\nmail:from = a#b\r\n", "a#b")]
    [InlineData("Mail__From=\"a # b\"\nhttps_proxy=x\nPGSSLROOTCERT=x\nDOTNET_gcServer=0\nLogging:LogLevel:Default=Debug", "a # b")]
    [InlineData("  # indented\n \t\n\tMail:From = a b \t\r\n", "a b")]
    [InlineData("Mail:From=\" a \"  ", " a ")]
    [InlineData("# saved on an old Mac\rMail:From=a\r", "a")]
    [InlineData("Mail:From=a  # checked # twice", "a")]
    [InlineData("Mail:From=\"a # b\"\t# checked", "a # b")]
    public void A_correct_file_causes_no_warning(string file, string sender) => Assert.Equal(sender + "\n", Launch(file));

    [Fact]
    public void A_file_in_UTF16_is_an_error_that_names_the_remedy() => Assert.Matches("UTF-16.*iconv.*\nexit 1\n$", Launch("a\0=\0b\0\n\0"));

    [Fact]
    public void A_directory_that_was_created_with_its_comment_is_still_found()
    {
        var folder = Directory.CreateTempSubdirectory();
        var data = folder.CreateSubdirectory("data # large disk").FullName;

        var output = Launch($"DataDirectory={data}\n", "DATADIRECTORY");

        folder.Delete(recursive: true);
        Assert.Equal(data + "\n", output);
    }

    [Fact]
    public void A_Latin1_comment_does_not_hide_the_next_setting() => Assert.Equal("a\n", Launch("# caf§\nMail:From=a\n"));

    [Fact]
    public void A_value_that_is_not_UTF8_is_an_error_without_the_value()
    {
        var output = Launch("Mail:From=started\nMail:Password=S3CRET§\n");

        Assert.Matches("line 2: This line is not UTF-8.*iconv.*\nexit 1\n$", output);
        Assert.DoesNotContain("S3CRET", output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_logging_category_keeps_its_dots() =>
        Assert.Equal("Debug\n", Launch("Logging:LogLevel:ClusterPortal.Server=Debug", "Logging__LogLevel__ClusterPortal.Server"));

    [Fact]
    public void Every_setting_of_the_manual_is_known()
    {
        var manual = File.ReadAllText(Path.Combine(ManualPage.Root, "docs/portal.md"));
        var table = manual.Split("| Setting | Meaning |\n")[1].Split("\n\n")[0];
        var firstCells = string.Concat(table.Split('\n').Select(row => row.Split('|')[1]));
        var names = Name().Matches(firstCells).Select(name => name.Value).Except(["KeyPath", "Password"]).ToList();

        Assert.Contains("Metrics:Token", names);
        Assert.Equal("x\n", Launch(string.Concat(names.Select(name => $"{name}=x\n"))));
    }

    // Only root's launcher changes to the portal's user, who does not exist here. § stands for the byte of é in Latin-1.
    private static string Launch(string settings, string variable = "MAIL__FROM") => Tool.Feed(settings, "bash", "-ec", """
        prefix=$(mktemp -d); trap 'rm -r "$prefix"' EXIT; cd "$prefix"
        sed 's/§/\xe9/' >server.conf
        install -D "$0" sbin/launcher
        printf '#!/bin/bash\nprintenv %s\n' "$1" | install -D /dev/stdin lib/clusterportal/server/ClusterPortal.Server
        id() { echo 1000; }; export -f id
        LC_ALL=C.UTF-8 PG_BIN=unused CLUSTERPORTAL_SERVER_CONF=server.conf sbin/launcher run 2>&1 || echo "exit $?"
        """, Path.Combine(ManualPage.Root, "build/packaging/server/clusterportal-server"), variable);

    [GeneratedRegex(@"(?<=`)[\w:]+(?=`)", RegexOptions.None, 1_000)]
    private static partial Regex Name();
}
