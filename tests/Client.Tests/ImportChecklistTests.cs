using Bunit;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests;

/// <summary>The wizard with the real importer.</summary>
public sealed class ImportChecklistTests : Circuit
{
    [Fact]
    public void A_keepalived_pair_shows_what_differs_and_gets_a_witness_and_a_second_path()
    {
        var page = Preview(Keepalived("a", 110) + Keepalived("b", 100));
        Assert.Contains("UDP port 694 replace VRRP", page.Find(".differences").TextContent);
        Assert.All(["a 110, b 100", "/usr/bin/check", "/usr/bin/hook"], text => Assert.Contains(text, page.Find(".facts").TextContent));
        Assert.Equal(["No second heartbeat path", "Two voters: risk of split-brain"], Unmet(page));

        Answer(page, "witness.name=w", "witness.address=192.0.2.11", "address.a=192.0.2.11", "address.b=192.0.2.12");
        Assert.Equal(["witness.address"], Invalid(page));
        Answer(page, "witness.address=192.0.2.13");
        Assert.Equal(["No second heartbeat path"], Unmet(page)); // the witness's path is on the same network
        Answer(page, "second-path.a=10.0.0.1", "second-path.b=x");
        Assert.Equal(["second-path.b"], Invalid(page));
        Assert.Matches(@"\bw\b", page.Find("#next").TextContent);
        Answer(page, "second-path.b=10.0.0.2", "second-path.w=10.0.0.3");
        Assert.Empty(Unmet(page));
        Assert.Equal(new Quorum { Policy = QuorumPolicy.Witness, Witness = "w" }, Create(page).Quorum);
    }

    [Fact]
    public void A_shared_disk_gets_fencing_for_every_node()
    {
        var page = Preview("==> ha.cf <==\nbcast eth0 eth1\nnode a b\n==> haresources <==\na Filesystem::/dev/sdb::/srv::xfs\n");
        page.Find(".risk input").Change(true);
        Answer(page, "ipmi.a=203.0.113.1");
        Assert.Empty(Invalid(page));
        Assert.Matches("(?is)user.*password", page.Find("#next").TextContent);
        Assert.True(page.Find("button.primary").HasAttribute("disabled"));
        Answer(page, "ipmi-login.user=admin", "ipmi-login.password=hunter2");
        Assert.Contains("Fencing is missing", Unmet(page));
        Answer(page, "ipmi.b=203.0.113.2");
        Assert.Equal(["Two voters: risk of split-brain"], Unmet(page));
        Assert.Equal(["a 203.0.113.1 hunter2", "b 203.0.113.2 hunter2"],
            Create(page).FenceDevices.Select(d => $"{d.Nodes[0]} {d.Parameters["ip"]} {d.Parameters["password"]}"));
    }

    [Fact]
    public void A_real_server_that_turns_out_to_be_a_director_is_no_extra_voter()
    {
        string[] files = ["ha.cf", "haresources", "ldirectord.cf"];
        var page = Preview(string.Concat(files.Select(file => $"==> {file} <==\n{DemoFiles.Read("lvs-dr-pair/" + file)}")));
        Assert.DoesNotContain("? of ?", page.Markup, StringComparison.Ordinal);

        for (var i = 0; i < 4; i++)
            page.FindAll(".voter [type=checkbox]")[i].Change(true);
        page.FindAll(".question input")[0].Enter("192.168.2.250");
        page.FindAll(".question input")[1].Enter("192.168.2.251");

        Assert.Equal(["192.168.2.252", "192.168.2.253"], Portal.Imports[^1].Voters.Select(voter => voter.Address));
        Assert.Equal(4, Create(page).Nodes.Count);

        // Without voters the addresses are no longer asked for, so the directors may be proposed again.
        page.FindAll(".voter [type=checkbox]")[^1].Change(false);
        page.FindAll(".voter [type=checkbox]")[^2].Change(false);
        Assert.Empty(Portal.Imports[^1].Voters);
    }

    [Fact]
    public void Real_servers_vote_only_when_they_are_chosen()
    {
        string[] files = ["ha.cf", "haresources", "ldirectord.cf"];
        var page = Preview(string.Concat(files.Select(file => $"==> {file} <==\n{DemoFiles.Read("lvs-dr-pair/" + file)}")));

        Assert.NotEmpty(page.FindAll(".voter [type=checkbox]"));
        Assert.All(Portal.Imports, request => Assert.Empty(request.Voters));
        Assert.Contains("Two voters: risk of split-brain", Unmet(page));
        Assert.True(page.Find("button.primary").HasAttribute("disabled"));
        page.Find(".risk input").Change(true);
        Assert.Equal(2, Create(page).Nodes.Count);
    }

    private static string Keepalived(string node, int priority) => $$"""
        ==> keepalived-{{node}}.conf <==
        vrrp_script alive {
          script /usr/bin/check
          weight -20
        }
        vrrp_instance web {
          interface eth0
          virtual_router_id 51
          priority {{priority}}
          notify_master /usr/bin/hook
          track_script {
            alive
          }
          virtual_ipaddress {
            192.0.2.100/24
          }
        }

        """;

    private static string[] Unmet(IRenderedComponent<Import> page) => [.. page.FindAll(".checklist .warn").Select(e => e.TextContent)];

    private static string[] Invalid(IRenderedComponent<Import> page) =>
        [.. page.FindAll("[aria-invalid]").Select(e => e.GetAttribute("name")!)];

    private static void Answer(IRenderedComponent<Import> page, params string[] answers)
    {
        foreach (var answer in answers.Select(a => a.Split('=')))
            page.Find($"input[name='{answer[0]}']").Enter(answer[1]);
    }

    private IRenderedComponent<Import> Preview(string pasted)
    {
        var page = Render<Import>();
        page.Find(".paste textarea").Input(pasted);
        page.Find(".paste button").Click();
        page.Find("input[maxlength='63']").Input("pair");
        page.Find(".fields button").Click();
        return page;
    }

    private ClusterTopology Create(IRenderedComponent<Import> page)
    {
        Assert.False(page.Find("button.primary").HasAttribute("disabled"));
        page.Find("button.primary").Click();
        return Importer.Read(Portal.Imports[^1]).Topology!;
    }
}
