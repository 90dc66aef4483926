using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using static ClusterPortal.Shared.Tests.Formats.Imports;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>A report says only what is true, and asks for everything at once.</summary>
public class ImportReportTests
{
    [Theory]
    [InlineData("opt/a/mounts", true)]
    [InlineData("lb1/opt/a/mounts", true)]
    [InlineData("mounts", true)]
    [InlineData("opt/b/mounts", false)]
    public void A_script_is_found_by_its_path(string name, bool found)
    {
        var report = Read(("ha.cf", HaCf), ("haresources", "lb1 192.0.2.9 /opt/a/mounts"), (name, "#!/bin/sh\nmount -a"));
        Assert.Equal(found, report.Created().Groups[0].Resources[1].MonitorIntervalMs == 0);
        Assert.Equal(!found, report.Notes.Any(note => note.Word == "scripts-unseen"));
    }

    [Theory]
    [InlineData("lb1 192.0.2.9 /opt/a/mounts")]
    [InlineData("lb1 192.0.2.999\nlb9 192.0.2.9")]
    [InlineData("")]
    public void A_brief_report_is_printed_like_the_whole_one(string resources)
    {
        var whole = Read(("lb1/ha.cf", HaCf + "frobnicate 3\nuse_logd yes"), ("lb1/haresources", resources));

        var brief = ImportText.Brief(whole);

        Assert.Equal(ImportText.Summary(whole), ImportText.Summary(brief));
        Assert.Equal(whole.Lines.Where(IsError), brief.Lines.Where(IsError));
        Assert.True(brief.Lines.Count < whole.Lines.Count);

        static bool IsError(ImportLine line) => line.Outcome == ImportOutcome.Error;
    }

    [Fact]
    public void A_database_pair_is_asked_for_its_witness_and_its_addresses_at_once() => Assert.Equal(
        ["address.n1", "address.n2", "witness.name", "witness.address"],
        Read(("crm.txt", "node n1\nnode n2\nprimitive db redis\nms dbs db")).Questions.Where(q => q.Required).Select(q => q.Key));

    [Theory]
    [InlineData("pcs resource defaults resource-stickiness=5\npcs resource create a IPaddr2 ip=$VIP\npcs resource group add g a")]
    [InlineData("crm configure rsc_defaults resource-stickiness=5\ncrm configure primitive a IPaddr2 ip=$VIP\ncrm configure group g a")]
    [InlineData("crm configure node n1\ncrm configure primitive a IPaddr2 ip=$VIP\ncrm configure group g a", "# as typed")]
    [InlineData("ifconfig eth0:0 $VIP\nipvsadm -A -t $VIP:80\nipvsadm -a -t 192.0.2.9:80 -r 192.0.2.21")]
    [InlineData("ipvsadm -C\nipvsadm -A -t $VIP:80")]
    public void An_unanswered_variable_is_the_only_finding(string script, string head = "#!/bin/sh")
    {
        var report = Read(("s.sh", $"{head}\n{script}"));
        Assert.Empty(report.Differences);
        Assert.Equal(3, Assert.Single(report.Lines, line => line.Outcome >= ImportOutcome.Warning).Line);
        Assert.Equal("/answers/variable.VIP", Assert.Single(report.Problems).Pointer);
    }

    [Fact]
    public void A_document_whose_commands_are_imported_is_not_called_unread()
    {
        var report = Read(("README.md", "Our cluster\n```\npcs cluster setup c n1 n2\npcs resource create a Dummy\n```\nThat is all."));
        Assert.Single(report.Created().Groups);
        Assert.DoesNotContain(report.Lines, line => line.Message.Contains("Not read"));
    }

    [Fact]
    public void An_import_without_resources_names_the_unread_file() =>
        Assert.Contains(Read(("ha.cf", HaCf), ("site.pp", "cs_thing { }")).Problems, problem => problem.Message.Contains("read: site.pp"));

    [Fact]
    public void A_node_that_could_not_enrol_is_a_warning() =>
        Assert.Contains(Read(("ha.cf", HaCf + "node portal")).Problems, p => p is { Code: "name-reserved", Severity: "warning" });
}
