using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>Bytes that are not UTF-8 change nothing in a comment, and are an error anywhere else.</summary>
public class UndecodableLineTests
{
    private const string Nodes = "node a\nnode b\n";
    private const string CibStart = "<cib><configuration><nodes><node id=\"1\" uname=\"a\"/></nodes><resources>\n"
        + "<primitive id=\"p\" class=\"ocf\" provider=\"heartbeat\" type=\"Dummy\"><instance_attributes id=\"i\">\n";
    private const string CibEnd = "\n</instance_attributes></primitive></resources></configuration></cib>\n";

    private static readonly Encoding Gbk = CodePagesEncodingProvider.Instance.GetEncoding(936)!;

    /// <summary>In GBK, 淺 ends with a backslash, 亄 with a brace and 乣 with a backtick. In Latin-1, é is a lead byte of UTF-8.</summary>
    private static readonly (Encoding Encoding, string Text)[] Comments =
        [(Gbk, "主节点 淺"), (Gbk, "文淺"), (Gbk, "亄亄 乣 备用"), (Encoding.Latin1, "Größe für café")];

    [Theory]
    [InlineData("heartbeat-http")]
    [InlineData("keepalived-pair")]
    [InlineData("lvs-dr-pair")]
    [InlineData("pacemaker-kvm-ocfs2")]
    [InlineData("pcs-config")]
    [InlineData("pcs-script")]
    public void A_comment_on_or_after_every_line_reads_as_in_UTF8(string folder)
    {
        foreach (var (encoding, comment) in Comments)
        {
            foreach (var separator in (string[])[" ", "\n"])
            {
                var texts = Fixtures.Files(folder).Select(file => (file.Name, Text: Commented(file, $"{separator}# {comment}"))).ToArray();
                Assert.Equal(Result(Import(Encoding.UTF8, texts)), Result(Import(encoding, texts)));
            }
        }
    }

    [Theory]
    [InlineData("keepalived.conf", "$A=preempt_delay \\\n # §\nvrrp_instance A { ! §\ninterface eth0\nvirtual_router_id 5\n}\n")]
    [InlineData("cib.xml", CibStart + "<!-- §\n§ --><nvpair id=\"n\" name=\"state\" value=\"x\"/><!-- § -->" + CibEnd)]
    [InlineData("setup.sh", "#!/bin/sh\n# §\ncrm configure <<EOF\n# §\nprimitive p Dummy # §\nEOF\n")]
    public void Other_forms_of_comments_read_as_in_UTF8(string name, string text)
    {
        foreach (var (encoding, comment) in Comments)
        {
            var file = (name, text.Replace("§", comment, StringComparison.Ordinal));
            Assert.Equal(Result(Import(Encoding.UTF8, file)), Result(Import(encoding, file)));
        }
    }

    [Theory]
    [InlineData("keepalived.conf", "vrrp_instance A {\nnotify_master \"/bin/tell a # ! §\"\n}\n", 2)]
    [InlineData("keepalived.conf", "vrrp_instance A {\nauthentication {\nauth_pass hunter2§\n}\n}\n", 3)]
    [InlineData("haresources", "a 192.0.2.9 MailTo::root::a!§\n", 1)]
    [InlineData("haresources", "a 192.0.2.9 §\n", 1)]
    [InlineData("ldirectord.cf", "virtual=192.0.2.9:80\n\treal=192.0.2.21:80 gate\n\tpasswd=\"hunter2 # §\"\n", 3)]
    [InlineData("crm.txt", Nodes + "primitive p Dummy params state='a # §'\n", 3)]
    [InlineData("crm.txt", Nodes + "primitive p Dummy params state=\"a \\\n # §\"\n", 4)]
    [InlineData("setup.sh", "#!/bin/sh\nSTATE=a#§\npcs resource create p ocf:heartbeat:Dummy state=$STATE\n", 2)]
    [InlineData("cib.xml", CibStart + "<!-- c --><nvpair id=\"n\" name=\"password\" value=\"hunter2 # §\"/>" + CibEnd, 3)]
    public void A_value_is_an_error_with_its_line_and_without_its_secret(string name, string text, int line)
    {
        foreach (var (encoding, value) in (IEnumerable<(Encoding, string)>)[(Gbk, "主节点"), (Encoding.Latin1, "été")])
        {
            var report = Import(encoding, (name, text.Replace("§", value, StringComparison.Ordinal)));

            Assert.Null(report.Topology);
            var refused = Assert.Single(report.Lines, one => one.Message.Contains("iconv", StringComparison.Ordinal));
            Assert.Equal((name, line, ImportOutcome.Error), (refused.File, refused.Line, refused.Outcome));
            Assert.Equal(InputText.NotUtf8.ToString(), refused.Message);
            Assert.DoesNotContain("hunter2", refused.Text, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_value_in_an_included_file_is_an_error_there()
    {
        var report = Import(Gbk,
            ("keepalived.conf", Imports.Vrrp(100, "include hooks.conf")), ("hooks.conf", "# 主\nnotify \"/bin/a 主\"\n"));

        var refused = Assert.Single(report.Lines, line => line.Outcome is ImportOutcome.Error);
        Assert.Equal(("hooks.conf", 2), (refused.File, refused.Line));
    }

    [Fact]
    public void A_file_of_answers_may_have_a_mark_and_other_comments_but_no_other_values()
    {
        Assert.Equal("é", ImportText.Answers(ImportText.AnswerLines("f", [.. "\uFEFFa=é\r\n# "u8, 0xE9]))["a"]);
        var refusal = Assert.Throws<FormatException>(() => ImportText.AnswerLines("f", [.. "a=1\nb=hunter2"u8, 0xE9]));
        Assert.Matches("^f, line 2: .*iconv", refusal.Message);
    }

    private static string Commented(ImportFile file, string comment) => string.Join('\n', Encoding.UTF8.GetString(file.Content).Split('\n')
        .Select(line => line.EndsWith('\\') ? line : line + comment));

    private static ImportReport Import(Encoding encoding, params (string Name, string Text)[] files) =>
        Importer.Read(Fixtures.Request([.. files.Select(file => new ImportFile(file.Name, encoding.GetBytes(file.Text)))]));

    private static string[] Result(ImportReport report) =>
    [
        .. report.Lines.Select(line => $"{line.File}:{line.Line} {line.Outcome}"),
        report.Topology is { } topology ? CanonicalJson.Write(topology) : "",
    ];
}
