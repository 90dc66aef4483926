using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Builds the tree of statements. keepalived runs with braces that do not pair up, so most such faults are warnings.</summary>
internal static class KeepalivedBlocks
{
    private const int Deepest = 16;

    public static List<Statement> Read(IEnumerable<KeepalivedLine> lines)
    {
        var top = new List<Statement>();
        var open = new Stack<(List<Statement> Block, KeepalivedLine Brace)>();
        Statement? last = null;
        foreach (var part in lines.SelectMany(KeepalivedWords.Parts))
        {
            if (part.Text != "{" && last is not null && NeedsBlock(last.Name))
                OpenWithoutBrace(open, last, part);
            if (part.Text is not ("{" or "}"))
            {
                (open.TryPeek(out var inner) ? inner.Block : top).Add(last = new Statement(part.Source, KeepalivedWords.Split(part)));
                continue;
            }

            if (part.Text == "}")
                Close(open, part);
            else if (open.Count >= Deepest)
                part.Source.Error(part.Column, $"Blocks are nested deeper than {Deepest}.");
            else if (last is null)
                part.Source.Warning(part.Column, WarningKind.AsBefore,
                    $"This brace has no partner. Like keepalived, the import skips it.");
            else
                open.Push((last.Block, part));
            if (part.Text == "{" && last?.Line != part.Source)
                part.Source.Applied($"Starts a block.");
            last = null;
        }

        foreach (var (block, brace) in open)
            Unclosed(block, brace);
        return top;
    }

    private static bool NeedsBlock(string keyword) => keyword is "global_defs" or "vrrp_instance" or "vrrp_sync_group" or "vrrp_script"
        or "virtual_server" or "real_server" or "authentication" or "url" or "TCP_CHECK" or "HTTP_GET" or "SSL_GET" or "MISC_CHECK";

    /// <summary>keepalived opens the block anyway. Where it was plainly meant to be empty, that would lose the next one.</summary>
    private static void OpenWithoutBrace(Stack<(List<Statement> Block, KeepalivedLine Brace)> open, Statement block, KeepalivedLine next)
    {
        block.Line.Warning(block.Column, $"keepalived needs a brace here. The import reads the block as it was meant.");
        if (next.Text != "}" && next.FirstWord != block.Name && open.Count < Deepest)
            open.Push((block.Block, new KeepalivedLine(block.Line, "{", block.Column)));
    }

    private static void Close(Stack<(List<Statement> Block, KeepalivedLine Brace)> open, KeepalivedLine brace)
    {
        if (!open.TryPop(out var opened))
            brace.Source.Warning(brace.Column, WarningKind.AsBefore, $"This brace has no partner. Like keepalived, the import skips it.");
        else if (opened.Brace.Source != brace.Source)
            brace.Source.Applied($"Closes the block from line {opened.Brace.Source.Number}.");
    }

    /// <summary>A brace that is missing at the end loses nothing. One that is missing earlier swallows the blocks after it.</summary>
    private static void Unclosed(List<Statement> block, KeepalivedLine brace)
    {
        if (block.Exists(statement => statement.Name is "vrrp_instance" or "virtual_server"))
            brace.Source.Error(brace.Column, $"This {{ is never closed.");
        else
            brace.Source.Warning(brace.Column, WarningKind.AsBefore,
                $"This block is not closed. Like keepalived, the import ends it with the file.");
    }
}
