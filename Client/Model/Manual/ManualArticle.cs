using System.Collections.Concurrent;
using Markdig;
using Markdig.Extensions.AutoIdentifiers;
using Markdig.Extensions.Tables;
using Markdig.Renderers;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace ClusterPortal.Client.Model.Manual;

/// <summary>A page of the manual as HTML, with links that work inside the dashboard.</summary>
/// <param name="Language">Of the text, which need not be the dashboard's.</param>
public sealed record ManualArticle(string Title, string Language, string Html)
{
    private static readonly MarkdownPipeline Pipeline =
        new MarkdownPipelineBuilder().UsePipeTables().UseAutoIdentifiers(AutoIdentifierOptions.GitHub).Build();

    private static readonly ConcurrentDictionary<string, ManualArticle> Rendered = new(StringComparer.Ordinal);

    public IReadOnlyList<ManualPassage> Passages { get; private init; } = [];

    /// <param name="address">Below <see cref="ManualFiles.Root"/>; null or empty for the contents.</param>
    public static ManualArticle? Find(string? address) =>
        ManualFiles.Find(address) is { } file && Path.GetExtension(file) != ".png" ? Rendered.GetOrAdd(file, Render) : null;

    private static ManualArticle Render(string file)
    {
        using var reader = new StreamReader(ManualFiles.Open(file));
        var text = Path.GetExtension(file) == ".yaml" ? $"# {file}\n````yaml\n{reader.ReadToEnd()}````" : reader.ReadToEnd();
        var document = Markdown.Parse(text, Pipeline);
        foreach (var link in document.Descendants<LinkInline>().ToList())
            Redirect(link, file);
        // GitHub drops the backslash of an escaped pipe in a table's code, and Markdig keeps it.
        foreach (var code in document.Descendants<Table>().SelectMany(table => table.Descendants<CodeInline>()))
            code.Content = code.Content.Replace("\\|", "|", StringComparison.Ordinal);
        foreach (var code in document.Descendants<CodeInline>().Where(code => code.Content.StartsWith('-')))
            code.GetAttributes().AddClass("flag");
        NameRows(document);
        MarkReferences(document);
        // Keyboard users must be able to scroll what is wider than the page.
        foreach (var table in document.Descendants<Table>())
            table.GetAttributes().AddProperty("tabindex", "0");
        var language = file.Contains("/zh-Hans/", StringComparison.Ordinal) ? "zh-Hans" : "en";
        var passages = ManualPassage.Split(document).ToList();
        return new(passages[0].Title, language, ToHtml(document, language)) { Passages = passages };
    }

    private static string ToHtml(MarkdownDocument document, string language)
    {
        using var html = new StringWriter();
        var renderer = new HtmlRenderer(html);
        Pipeline.Setup(renderer);
        // The buttons are part of the article, so they have its language.
        var copyLabel = language == "en" ? "Copy" : "复制";
        renderer.ObjectRenderers.Replace<CodeBlockRenderer>(new ManualCodeRenderer(copyLabel));
        renderer.Render(document);
        return html.ToString();
    }

    /// <summary>A problem's meaning and remedy need the page's whole width, so the style sheet puts them below the short cells.</summary>
    private static void MarkReferences(MarkdownDocument document)
    {
        foreach (var table in document.Descendants<Table>())
        {
            var headings = table[0].Descendants<LiteralInline>().Select(heading => heading.Content.ToString()).ToList();
            if (headings is ["Code", .., "Meaning", "Remedy"])
                table.GetAttributes().AddClass("problems-reference");
        }
    }

    /// <summary>A link to source code has no target in the portal, so only its text stays.</summary>
    private static void Redirect(LinkInline link, string from)
    {
        if (link.Url is not { } url || url.Contains("://", StringComparison.Ordinal))
            return;
        var target = new Uri(new Uri("http://manual/" + from), url);
        if (ManualFiles.LinkTo(target.AbsolutePath[1..]) is { } address)
        {
            link.Url = address + target.Fragment;
            return;
        }

        link.MoveChildrenAfter(link);
        link.Remove();
    }

    /// <summary>Makes the codes in the first column of a table into anchors, so that a problem can link to its own row.</summary>
    private static void NameRows(MarkdownDocument document)
    {
        var taken = document.Descendants<HeadingBlock>().Select(heading => heading.GetAttributes().Id).ToHashSet(StringComparer.Ordinal);
        foreach (var code in document.Descendants<TableRow>().SelectMany(row => ((TableCell)row[0]).Descendants<CodeInline>()))
        {
            if (code.Content.All(c => char.IsAsciiLetterLower(c) || c == '-') && taken.Add(code.Content))
                code.GetAttributes().Id = code.Content;
        }
    }
}
