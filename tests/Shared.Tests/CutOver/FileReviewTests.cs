using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.CutOver;

/// <summary>A take-over compares a pair's files with the topology. A watched keepalived mails its recipients itself until then.</summary>
public sealed class FileReviewTests
{
    private static readonly string[] Machines = ["lb1", "lb2"];

    [Theory]
    [InlineData]
    [InlineData("own@example.net")]
    public void The_take_over_adds_the_recipients_and_objects_to_nothing(params string[] added)
    {
        var watched = Imported() with { Alerts = new() { Mail = added } };

        var review = Review(watched, earlier: watched with { Alerts = new() });

        Assert.Empty(review.Objections);
        Assert.Equal([.. added, "ops@example.net"], review.Merged!.Alerts.Mail);
    }

    [Fact]
    public void A_recipient_that_somebody_has_removed_stays_removed()
    {
        var review = Review(Imported() with { Alerts = new() }, earlier: Imported());

        Assert.Empty(review.Objections);
        Assert.Null(review.Merged);
    }

    [Fact]
    public void A_number_that_differs_is_named_with_both_values()
    {
        var group = Imported().Groups[0];
        var edited = Imported() with { Groups = [group with { Resources = [(IpResource)group.Resources[0] with { PrefixLength = 25 }] }] };

        var objection = Review(edited, earlier: edited).Objections.First();

        Assert.EndsWith("prefixLength. The file has 24, but the topology's 25 would apply.", objection.ToString());
    }

    private static ClusterTopology Imported() =>
        WatchedTopology.OfFiles("web", Machines, [.. Machines.Select(node => FileOf(node, $"{node}/etc/keepalived/keepalived.conf"))]);

    private static FileReview Review(ClusterTopology topology, ClusterTopology earlier) => new(topology, [earlier],
        [.. Machines.Select(node => new NodeFiles(topology, node, [FileOf(node, "/etc/keepalived/keepalived.conf")]))], mayCarry: true);

    private static ImportFile FileOf(string node, string name) => new(name, Encoding.UTF8.GetBytes($$"""
        global_defs {
            notification_email {
                ops@example.net
            }
            smtp_server 127.0.0.1
        }
        vrrp_instance WEB {
            interface eth0
            smtp_alert
            virtual_router_id 51
            priority {{(node == "lb1" ? 110 : 100)}}
            virtual_ipaddress {
                192.0.2.100/24
            }
        }
        """));
}
