using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using ClusterPortal.Client.Layout;

namespace ClusterPortal.Client.Tests;

/// <summary>A link that begins with a slash leaves the portal's path prefix. Write "new" instead of "/new", and "./" for the overview.</summary>
public sealed partial class RelativeLinkTests
{
    [Fact]
    public void No_link_begins_with_a_slash()
    {
        var files = Directory.EnumerateFiles(ClientFolder(), "*", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(ClientFolder(), file))
            .Where(file => file.Split('/')[0] is not ("bin" or "obj" or "Cli") && Path.GetExtension(file) is ".razor" or ".cs" or ".js" or ".css")
            .Where(file => !file.Contains(".min.", StringComparison.Ordinal)).ToList();
        Assert.Contains("Layout/NavMenu.razor", files);
        Assert.Empty(files.SelectMany(file => File.ReadLines(Path.Combine(ClientFolder(), file))
            .Where(line => RootLink().IsMatch(line)).Select(line => $"{file}: {line.Trim()}")));
        Assert.Equal("clusters/a/map", Place.To("a", "map"));
    }

    [Theory]
    [InlineData("""<a href="/new">""")]
    [InlineData("""<a href="@($"/clusters/{name}")">""")]
    [InlineData("""<form method="post" action="/account/once">""")]
    [InlineData("""Navigation.NavigateTo("/");""")]
    [InlineData("""Moment.In("/", at)""")]
    [InlineData("await import('/_content/a.js')")]
    [InlineData("background: url(/a.svg)")]
    [InlineData("""InvokeAsync<IJSObjectReference>("import", "/_content/a.js")""")]
    public void Such_links_are_found(string line) => Assert.Matches(RootLink(), line);

    private static string ClientFolder([CallerFilePath] string here = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "../../Client"));

    [GeneratedRegex("""
        \b(href|action|src|Link)\s*=\s*["']?(@\(?\$?")?/|\b(NavigateTo|Moment\.In|Link|import|fetch|url)\(\$?["'`]?/|["'`]/_content/
        """, RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex RootLink();
}
