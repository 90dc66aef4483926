using System.Text;
using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>How a file is named, saved or copied does not change what is imported.</summary>
public class ImportFilesTests
{
    private const string Instance =
        "vrrp_instance WEB {\n interface eth0\n virtual_router_id 5\n virtual_ipaddress {\n 192.0.2.9\n }\n}\n";

    public static TheoryData<string> Folders =>
        ["heartbeat-http", "lvs-dr-pair", "lvs-dr-redhat", "lvs-nat", "pacemaker-kvm-ocfs2", "keepalived-pair"];

    [Theory]
    [MemberData(nameof(Folders))]
    public void Formats_are_told_by_content(string folder) =>
        Assert.Equal(Result(Fixtures.Files(folder)), Result(Fixtures.Files(folder).Select((f, i) => f with { Name = $"upload{i}.txt" })));

    [Theory]
    [MemberData(nameof(Folders))]
    public void Encodings_line_ends_and_comments_change_nothing(string folder)
    {
        var files = Fixtures.Files(folder);
        var plain = Importer.Read(Fixtures.Request([.. files]));
        (Encoding Encoding, bool Mark, string Comment)[] forms =
        [
            (CodePagesEncodingProvider.Instance.GetEncoding(936)!, false, "# 主节点，“备用”：淺"), (Encoding.Latin1, false, "# Größe für café"),
            (Encoding.UTF8, true, "# 主节点，“备用”"), (Encoding.Unicode, true, "# 上"), (Encoding.BigEndianUnicode, true, "# ü"),
        ];
        foreach (var ((encoding, mark, comment), end) in forms.SelectMany(f =>
            ((string[])["\n", "\r\n", "\r", "\r\r\n"]).Select(end => (f, end))))
        {
            var saved = Importer.Read(Fixtures.Request([.. files.Select(f => f with
            {
                Content = [.. mark ? encoding.GetPreamble() : [],
                    .. encoding.GetBytes($"{comment}\n{Encoding.UTF8.GetString(f.Content)}".Replace("\n", end, StringComparison.Ordinal))],
            })]));
            Assert.Equal(CanonicalJson.Write(plain.Topology!), CanonicalJson.Write(saved.Topology!));
            Assert.Equal(plain.Differences.Count, saved.Differences.Count);
            Assert.StartsWith(mark ? comment : "# ", saved.Lines[0].Text, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("[root@lb1 ~]# cat /etc/ha.d/ha.cf\n", "[root@lb1 ~]# cat /etc/ha.d/haresources\n", "[root@lb1 ~]# \n")]
    [InlineData("root@lb1:/etc/ha.d# grep -v '^#' ha.cf\n", "root@lb1:/etc/ha.d# cat haresources\n", "")]
    [InlineData("==> ha.cf <==\n", "\n==> haresources <==\n", "")]
    [InlineData("/etc/ha.d/ha.cf:\n```\n", "```\n/etc/ha.d/haresources:\n```\n", "```\n")]
    public void Pasted_text_is_split_into_its_files(string first, string second, string end)
    {
        var report = Imports.Read(("pasted", $"{first}{Imports.HaCf}{second}lb2 192.0.2.9/24\n{end}"));
        Assert.Equal("lb2", report.Created().Groups[0].Preferences[0].Node);
        Assert.Equal(2, report.Created().Nodes.Count);
        Assert.Empty(report.Differences);
    }

    [Theory]
    [InlineData("key=hunter#2", "hunter#2")]
    [InlineData(" key = hunter2 \t\r\n", "hunter2")]
    [InlineData("key=\"hunter2\" ", "hunter2")]
    [InlineData("key=' hunter #2 '", " hunter #2 ")]
    [InlineData("key='\"hunter2\"'", "\"hunter2\"")]
    public void Blanks_and_quotes_are_no_part_of_an_answer_in_a_file(string line, string value) =>
        Assert.Equal(value, ImportText.Answers(ImportText.AnswerLines("answers", Encoding.UTF8.GetBytes(line)))["key"]);

    [Fact]
    public void An_answer_that_may_end_with_a_comment_is_an_error_without_its_value()
    {
        var refusal = Assert.Throws<FormatException>(() => ImportText.AnswerLines("answers", [.. "# first\n\nkey=hunter2 # checked"u8]));

        Assert.Equal("answers, line 3: Move the comment to its own line, or put a value with # in quotes.", refusal.Message);
    }

    [Fact]
    public void Backups_scripts_and_documents_in_a_folder_are_not_nodes()
    {
        var report = Imports.Read(
            ("keepalived.conf", Instance), ("keepalived.conf.bak", Instance), ("keepalived.conf.20240101", Instance),
                ("README.md", Instance),
            ("check_keepalived.sh", "#!/bin/sh\nmysql -phunter22 -e status\n"), ("notes.txt", "ask Kim about the switch\n"));
        Assert.Single(report.Created().Nodes);
        Assert.DoesNotContain(report.Lines, l => l.Text.Contains("hunter22", StringComparison.Ordinal));
        Assert.Equal(ImportOutcome.Warning, report.Lines.Single(l => l.File == "notes.txt").Outcome);
    }

    [Theory]
    [InlineData("keepalived.conf", "")]
    [InlineData("keepalived.conf", "! nothing\r# here\r")]
    [InlineData("ha.cf", "# nothing\n")]
    public void A_file_without_a_readable_statement_is_one_error(string name, string text) =>
        Assert.Equal(ImportOutcome.Error, Assert.Single(Imports.Read((name, text)).Lines).Outcome);

    [Fact]
    public void Secrets_in_comments_and_in_mistakes_are_not_shown()
    {
        var report = Imports.Read(
            ("ha.cf", Imports.HaCf + "#stonith_host * apc 10.0.0.9 admin hunter22\n"),
            ("authkeys", "auth 1\n1 sha1 hunter22 # before: 1 md5 hunter22\n#2 md5 hunter22\n"),
            ("ldirectord.cf", "virtual=10.0.0.1:3306\n\t#passwd=\"hunter22\"\n\tpassword = hunter22\n\tsecret hunter22\n"));
        Assert.DoesNotContain("hunter22", JsonSerializer.Serialize(report, ContractJson.Default.ImportReport), StringComparison.Ordinal);
    }

    [Fact]
    public void A_request_beyond_a_limit_is_refused_unread()
    {
        var many = Importer.Read(Fixtures.Request([.. Enumerable.Repeat(Fixtures.File("hosts", "x"), ImportLimits.MaxFiles + 1)]));
        var large = Importer.Read(Fixtures.Request([.. Enumerable.Repeat(new ImportFile("hosts", new byte[Importer.MaxFileBytes]), 5)]));
        Assert.Equal(["too-many", "too-long"], many.Problems.Concat(large.Problems).Select(p => p.Code));
        Assert.Empty(many.Lines.Concat(large.Lines));
        Assert.Contains("65536 characters", Assert.Single(Imports.Read(("ha.cf", "node " + new string('a', 70_000))).Lines).Message,
            StringComparison.Ordinal);
    }

    private static string Result(IEnumerable<ImportFile> files) =>
        CanonicalJson.Write(Importer.Read(Fixtures.Request([.. files])).Topology!);
}
