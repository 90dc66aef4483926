using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Topology;

/// <summary>Removes a topology's secrets from what agents say: a failing program may print its command line or its parameters.</summary>
public sealed class Redactor
{
    /// <summary>How many secrets of earlier revisions are remembered.</summary>
    private const int MostFormer = 1_000;

    private static readonly ConditionalWeakTable<ClusterTopology, Redactor> Known = [];

    private readonly string[] _newestFirst;
    private readonly SecretSearch _search;

    private Redactor(IEnumerable<string> secrets)
    {
        _newestFirst = [.. secrets.Where(value => value.Length >= SecretSearch.Shortest).Distinct(StringComparer.Ordinal)];
        _search = new(_newestFirst);
    }

    public static Redactor Of(ClusterTopology topology) =>
        Known.GetValue(topology, static t => new Redactor(SecretPlaces.In(t).Select(secret => secret.Value)));

    /// <summary>For a later revision. It keeps these secrets too, because a resource is stopped with the values that started it.</summary>
    public Redactor Then(ClusterTopology topology)
    {
        var next = Of(topology);
        string[] former = [.. _newestFirst.Except(next._newestFirst, StringComparer.Ordinal).Take(MostFormer)];
        return former.Length == 0 ? next : new([.. next._newestFirst, .. former]);
    }

    /// <summary>The same instance if it holds no secret, so that it keeps its message key.</summary>
    [return: NotNullIfNotNull(nameof(text))]
    public string? Clean(string? text) =>
        text is not null && _search.Hide(text) is var clean && !ReferenceEquals(clean, text) ? KeyedText.OrVerbatim(clean) : text;

    public NodeReport Clean(NodeReport report)
    {
        ArgumentNullException.ThrowIfNull(report);
        return _newestFirst.Length == 0 ? report : report with
        {
            Groups = report.Groups.Changed((g, _) => Holds(g.Error) ? g with { Error = Clean(g.Error) } : g),
            Resources = report.Resources.Changed((r, _) => Holds(r.Detail) ? r with { Detail = Clean(r.Detail) } : r),
            ResourceFailures = report.ResourceFailures?.Changed((r, _) => Holds(r.Detail) ? r with { Detail = Clean(r.Detail) } : r),
            Checks = report.Checks.Changed((c, _) =>
                Holds(c.Detail) || Holds(c.Said) ? c with { Detail = Clean(c.Detail), Said = Clean(c.Said) } : c),
            Conditions = report.Conditions.Changed((c, _) => Holds(c.Detail) ? c with { Detail = Clean(c.Detail) } : c),
            FenceDevices = report.FenceDevices.Changed((f, _) => Holds(f.Detail) ? f with { Detail = Clean(f.Detail) } : f),
            Preflight = report.Preflight.Changed((p, _) => Holds(p.Detail) ? p with { Detail = Clean(p.Detail) } : p),
            Warnings = report.Warnings.Changed((warning, _) => Clean(warning)),
        };
    }

    /// <summary>Names stay as they are even if a password equals one, because the portal matches them.</summary>
    public NodeEvent Clean(NodeEvent happened)
    {
        ArgumentNullException.ThrowIfNull(happened);
        return !happened.Data.Values.Any(Holds) ? happened : happened with
        {
            Data = happened.Data.ToDictionary(
                d => d.Key,
                d => d.Key is "reason" or "detail" or "error" or "result" || d.Value.AsSpan().ContainsAny(' ', '…')
                    ? Clean(d.Value)
                    : d.Value,
                StringComparer.Ordinal),
        };
    }

    public CommandResult Clean(CommandResult result)
    {
        ArgumentNullException.ThrowIfNull(result);
        return result with { Error = Clean(result.Error), Findings = result.Findings?.Changed((finding, _) => Clean(finding)) };
    }

    private bool Holds(string? text) => !ReferenceEquals(Clean(text), text);
}
