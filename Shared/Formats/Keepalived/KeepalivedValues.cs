using System.Globalization;
using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Values of statements. keepalived logs an invalid one and goes on, so here it is null and a warning.</summary>
internal static class KeepalivedValues
{
    /// <summary>The statement of that name that counts: a later one overrides an earlier one.</summary>
    public static Statement? Last(this Statement block, string name) => block.Block.FindLast(s => s.Name == name);

    public static string? Word(this Statement statement, int index) => index < statement.Words.Count ? statement.Words[index].Text : null;

    /// <summary>What is listed between the braces, or behind the keyword where the braces are missing.</summary>
    public static List<Statement> Entries(this Statement statement)
    {
        if (statement.Words.Count == 1)
            return statement.Block;
        statement.Line.Warning(statement.Column, $"keepalived needs a brace here. The import reads the block as it was meant.");
        return [new Statement(statement.Line, [.. statement.Words.Skip(1)]), .. statement.Block];
    }

    /// <summary>The statement, and any block behind it, is not carried out.</summary>
    public static void Lose(this Statement statement, Sentence difference) => statement.Lose(WarningKind.Difference, difference);

    public static void Lose(this Statement statement, WarningKind kind, Sentence warning)
    {
        statement.Line.Warning(statement.Words[0].Column, kind, warning);
        foreach (var inner in statement.Block)
            inner.Ignore($"Belongs to an unsupported block.");
    }

    public static void Invalid(this Statement statement) => statement.Line.Warning(statement.Column,
        $"\"{statement.Value}\" is not a valid value for {statement.Name}. The default applies.");

    public static int? Number(this Statement statement, int least, int most = int.MaxValue)
    {
        if (int.TryParse(statement.Value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            && number >= least && number <= most)
        {
            return number;
        }

        statement.Invalid();
        return null;
    }

    /// <summary>Seconds, which may have decimals, as milliseconds.</summary>
    public static int? Milliseconds(this Statement statement, bool zero = false, int mostSeconds = 1_000_000)
    {
        if (double.TryParse(statement.Value, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
            && (seconds > 0 || zero) && seconds <= mostSeconds)
        {
            return (int)Math.Round(seconds * 1_000);
        }

        statement.Invalid();
        return null;
    }

    /// <summary>A valid value that lies beyond what the topology allows becomes the nearest one that it does.</summary>
    public static int? Limited(this Statement statement, int? value, int least, int most)
    {
        if (value is not { } given || (given >= least && given <= most))
            return value;
        statement.Line.Warning(statement.Column, $"This value is outside the supported range, so the nearest supported one applies.");
        return Math.Clamp(given, least, most);
    }

    /// <summary>A switch without a value is on.</summary>
    public static bool IsOn(this Statement statement) => statement.Value is not ("off" or "false" or "no");

    /// <summary>Decimal or hexadecimal, within 32 bits.</summary>
    public static long? Integer(string? text) =>
        (text is ['0', 'x' or 'X', ..]
            ? long.TryParse(text.AsSpan(2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number)
            : long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number))
        && number is >= int.MinValue and <= uint.MaxValue ? number : null;

    /// <summary>As inet_pton reads it: .NET would take 192.0.2.010 for the octal 192.0.2.8.</summary>
    public static IPAddress? Address(string? text) =>
        Addresses.Parse(text ?? "") is { } address && (address.IsIpv6() || address.ToString() == text) ? address : null;

    /// <summary>The address of a peer or server. keepalived drops a prefix length after it.</summary>
    public static IPAddress? Host(string? text) => Address(text?.Split('/')[0]);

    public static bool IsIpv6(this IPAddress address) => address.AddressFamily is AddressFamily.InterNetworkV6;

    public static bool IsInterface(string? name) =>
        name is { Length: > 0 and <= 15 } and not ("." or "..") && !name.Any(c => c is '/' or ':' or '$' or '<' || char.IsWhiteSpace(c));
}
