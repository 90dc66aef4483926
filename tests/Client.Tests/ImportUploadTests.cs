using System.IO.Pipelines;
using Bunit;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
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
        await page.Find("input[maxlength='63']").InputAsync(new Microsoft.AspNetCore.Components.ChangeEventArgs { Value = "lvs" });
        Assert.Single(page.FindAll(".chosen li"));
        Assert.True(page.Find(".fields button").HasAttribute("disabled"));

        await slow.Writer.CompleteAsync();
        await upload;
        Assert.Equal(2, page.FindAll(".chosen li").Count);
        Assert.False(page.Find(".fields button").HasAttribute("disabled"));
    }

    private sealed record ChosenFile(string Name, Stream Content) : IBrowserFile
    {
        public DateTimeOffset LastModified => Samples.Now;

        public long Size => 0;

        public string ContentType => "text/plain";

        public Stream OpenReadStream(long maxAllowedSize = 512_000, CancellationToken cancellationToken = default) => Content;
    }
}
