using AngleSharp.Html.Parser;
using ClusterPortal.Client.Layout;
using ClusterPortal.Client.Model.Manual;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests;

public sealed class ManualTests
{
    [Fact]
    public void Every_link_and_image_of_the_served_manual_has_a_target()
    {
        var links = ManualFiles.Addresses.Select(ManualArticle.Find).OfType<ManualArticle>()
            .SelectMany(article => new HtmlParser().ParseDocument(article.Html).QuerySelectorAll("a, img"))
            .Select(element => element.GetAttribute("href") ?? element.GetAttribute("src")!)
            .Where(link => !link.Contains("://", StringComparison.Ordinal)).Distinct().ToList();

        Assert.Contains("manual/examples/lvs-dr.yaml", links);
        Assert.Contains(links, link => link.EndsWith(".png", StringComparison.Ordinal));
        Assert.All(links, AssertExists);
    }

    [Fact]
    public void Every_page_and_problem_links_to_a_section_that_exists()
    {
        var pages = MenuPage.All.Select(page => page.Section);
        var codes = typeof(ProblemCode).GetFields().Concat(typeof(NodeWarning).GetFields()).Select(field => (string)field.GetValue(null)!);

        Assert.All(pages.Concat(["import", "password"]).Select(ManualLinks.OfPage), AssertExists);
        Assert.All(codes.Select(ManualLinks.OfProblem), AssertExists);
    }

    [Fact]
    public void A_link_to_source_code_keeps_its_text()
    {
        var page = new HtmlParser().ParseDocument(ManualArticle.Find("monitoring")!.Html);

        Assert.Contains("alerts.yml", page.Body!.TextContent, StringComparison.Ordinal);
        Assert.DoesNotContain(page.Links, link => link.TextContent.Contains("alerts.yml", StringComparison.Ordinal));
    }

    [Fact]
    public void Prompts_stand_out_from_output_and_here_documents()
    {
        var blocks = new HtmlParser().ParseDocument(ManualArticle.Find("guides/pair")!.Html).QuerySelectorAll("pre");

        Assert.Equal(["lb1,lb2#", "lb1,lb2#"], blocks[1].QuerySelectorAll(".prompt").Select(prompt => prompt.TextContent));
        Assert.Contains("lb1,lb2# cat >> /etc/haproxy/haproxy.cfg <<EOF\nfrontend web", blocks[1].TextContent, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("guides/pair", "Copy")]
    [InlineData("zh-Hans/guides/pair", "复制")]
    public void A_button_copies_one_whole_command_without_its_prompt_or_output(string address, string label)
    {
        var page = new HtmlParser().ParseDocument(ManualArticle.Find(address)!.Html);
        var buttons = page.QuerySelectorAll("button");
        var copied = buttons.Select(button => page.GetElementById(button.GetAttribute("data-copies")!)!.TextContent).ToList();

        Assert.All(buttons, button => Assert.Equal(label, button.TextContent));
        Assert.Contains(copied, text => text.Split('\n') is ["cat >> /etc/haproxy/haproxy.cfg <<EOF", .., "EOF"]);
        Assert.All(copied, text => Assert.DoesNotMatch(@"lb1# |verdict  |\\$", text));
        Assert.Contains(page.QuerySelectorAll("pre em"), action => action.TextContent == "(power off lb1)\n");
        Assert.Contains(page.QuerySelectorAll("samp"), output => output.TextContent.StartsWith("verdict  ", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("../Server/Program.cs")]
    [InlineData("/etc/passwd")]
    [InlineData("images/demo.png")]
    [InlineData("nothing")]
    public void Other_addresses_are_no_pages(string address) => Assert.Null(ManualArticle.Find(address));

    private static void AssertExists(string link)
    {
        Assert.StartsWith(ManualFiles.Root, link, StringComparison.Ordinal);
        var parts = link[ManualFiles.Root.Length..].TrimStart('/').Split('#');
        Assert.NotNull(ManualFiles.Find(parts[0]));
        if (parts is [var page, var anchor])
            Assert.Contains($"id=\"{Uri.UnescapeDataString(anchor)}\"", ManualArticle.Find(page)!.Html, StringComparison.Ordinal);
    }
}
