using System.IO.Pipelines;
using System.Text;
using System.Text.Json;
using Bunit;
using ClusterPortal.Client.Model;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Formats;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Forms;

namespace ClusterPortal.Client.Tests;

public sealed class ImportUploadTests : Circuit
{
    [Fact]
    public async Task The_preview_waits_for_the_last_file()
    {
        var page = Render<Import>();
        var chooser = page.FindComponent<InputFile>().Instance;
        var slow = new Pipe();
        IBrowserFile[] files = [new ChosenFile("ha.cf", Stream.Null), new ChosenFile("haresources", slow.Reader.AsStream())];

        var upload = page.InvokeAsync(() => chooser.OnChange.InvokeAsync(new(files)));
        await page.Find("input[maxlength='63']").InputAsync(new ChangeEventArgs { Value = "lvs" });
        Assert.Single(page.FindAll(".chosen li"));
        Assert.True(page.Find(".fields button").HasAttribute("disabled"));

        await slow.Writer.CompleteAsync();
        await upload;
        Assert.Equal(2, page.FindAll(".chosen li").Count);
        Assert.False(page.Find(".fields button").HasAttribute("disabled"));
    }

    [Fact]
    public void The_files_of_two_nodes_are_both_read_although_they_have_one_name()
    {
        var draft = new ImportDraft { Name = "pair" };
        draft.Add("keepalived.conf", Keepalived("MASTER", 150));
        draft.Add("keepalived.conf", Keepalived("BACKUP", 77));
        draft.Add("keepalived.conf", Keepalived("BACKUP", 77));

        Assert.Equal(["keepalived.conf", "keepalived-2.conf"], draft.Files.Select(file => file.Name));
        var report = Importer.Read(draft.Request());
        Assert.Contains(report.Lines, line => line.File == "keepalived-2.conf" && line.Text.Contains("77", StringComparison.Ordinal));
        var nodes = report.Topology!.Nodes.Select(node => node.Name.ToUpperInvariant());
        Assert.Equal(["BACKUP", "MASTER"], nodes.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_second_key_file_keeps_its_secret()
    {
        var draft = new ImportDraft { Name = "pair" };
        draft.Add("ha.cf", "node a b\nbcast eth1\n"u8.ToArray());
        draft.Add("authkeys", "auth 1\n1 sha1 hunter1\n"u8.ToArray());
        draft.Add("authkeys", "auth 1\n1 sha1 hunter2\n"u8.ToArray());

        Assert.Equal(["ha.cf", "authkeys", "authkeys-2"], draft.Files.Select(file => file.Name));
        Assert.DoesNotContain("hunter", JsonSerializer.Serialize(Importer.Read(draft.Request())), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_second_folder_of_the_same_name_stays_apart_from_the_first()
    {
        string[] paths = ["keepalived/keepalived.conf", "keepalived/conf.d/web.conf"];
        JSInterop.Setup<string[]?>("clusterPortal.paths", _ => true).SetResult(paths);
        var page = Render<Import>();
        await page.Find("input[type=checkbox]").ChangeAsync(new ChangeEventArgs { Value = true });
        var chooser = page.FindComponent<InputFile>().Instance;
        IBrowserFile[] files = [new ChosenFile("keepalived.conf", Stream.Null), new ChosenFile("web.conf", Stream.Null)];

        await page.InvokeAsync(() => chooser.OnChange.InvokeAsync(new(files)));
        await page.InvokeAsync(() => chooser.OnChange.InvokeAsync(new(files)));

        string[] expected = [.. paths, "keepalived-2/keepalived.conf", "keepalived-2/conf.d/web.conf"];
        Assert.Equal(expected, page.FindAll(".chosen b").Select(name => name.TextContent));
    }

    private static byte[] Keepalived(string state, int priority) => Encoding.UTF8.GetBytes($$"""
        global_defs {
          router_id {{state}}
        }
        vrrp_instance web {
          state {{state}}
          interface eth0
          virtual_router_id 51
          priority {{priority}}
          virtual_ipaddress {
            192.0.2.100
          }
        }
        """);

    private sealed record ChosenFile(string Name, Stream Content) : IBrowserFile
    {
        public DateTimeOffset LastModified => Samples.Now;

        public long Size => 0;

        public string ContentType => "text/plain";

        public Stream OpenReadStream(long maxAllowedSize = 512_000, CancellationToken cancellationToken = default) => Content;
    }
}
