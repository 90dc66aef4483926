using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Topology;

/// <summary>Removes a topology's secrets from what agents say: a failing program may print its command line or its parameters.</summary>
public sealed class Redactor
{
    /// <summary>How many secrets of earlier revisions are remembered.</summary>
    private const int MostFormer = 1_000;

    /// <summary>How many characters they may have together.</summary>
    private const int MostFormerText = 1_000_000;

    private static readonly ConditionalWeakTable<ClusterTopology, Redactor> Known = [];

    private readonly string[] _current;
    private readonly string[] _newestFirst;
    private readonly SecretSearch _search;

    private Redactor(IEnumerable<string> current, IEnumerable<string> former)
    {
        _current = [.. Searchable(current)];
        _newestFirst = [.. _current, .. former];
        _search = new(_newestFirst);
    }

    public static Redactor None { get; } = new([], []);

    /// <value>The secrets themselves, newest first.</value>
    public IReadOnlyList<string> Values => _newestFirst;

    public static Redactor Of(ClusterTopology topology) =>
        Known.GetValue(topology, static t => new Redactor(SecretPlaces.In(t).Select(secret => secret.Value), []));

    /// <summary>For a later revision. It keeps these secrets too, because a resource is stopped with the values that started it.</summary>
    public Redactor Then(ClusterTopology topology) => Of(topology).WithFormer(_newestFirst);

    /// <summary>Also hides these, as far as there is room after those that it has.</summary>
    /// <param name="secrets">Newest first.</param>
    public Redactor WithFormer(IEnumerable<string> secrets)
    {
        var (former, room) = (new List<string>(), MostFormerText);
        foreach (var secret in Searchable(_newestFirst.Concat(secrets)).Skip(_current.Length))
        {
            if (former.Count < MostFormer && secret.Length <= room)
            {
                former.Add(secret);
                room -= secret.Length;
            }
        }

        return _current.Length + former.Count == _newestFirst.Length ? this : new(_current, former);
    }

    /// <summary>The same instance if it holds no secret, so that it keeps its message key.</summary>
    [return: NotNullIfNotNull(nameof(text))]
    public string? Clean(string? text) =>
        text is not null && _search.Hide(text) is var clean && !ReferenceEquals(clean, text) ? KeyedText.OrVerbatim(clean) : text;

    public NodeReport Clean(NodeReport report)
    {
        return _newestFirst.Length == 0 ? report : report with
        {
            Groups = CleanGroups(report.Groups),
            Resources = report.Resources.Changed((r, _) => Holds(r.Detail) ? r with { Detail = Clean(r.Detail) } : r),
            ResourceFailures = report.ResourceFailures?.Changed((r, _) => Holds(r.Detail) ? r with { Detail = Clean(r.Detail) } : r),
            Checks = report.Checks.Changed((c, _) =>
                Holds(c.Detail) || Holds(c.Said) ? c with { Detail = Clean(c.Detail), Said = Clean(c.Said) } : c),
            Observations = report.Observations?.Changed((o, _) => Holds(o.Detail) ? o with { Detail = Clean(o.Detail) } : o),
            PortTests = report.PortTests?.Changed((t, _) => Holds(t.Detail) ? t with { Detail = Clean(t.Detail) } : t),
            Conditions = report.Conditions.Changed((c, _) => Holds(c.Detail) ? c with { Detail = Clean(c.Detail) } : c),
            FenceDevices = report.FenceDevices.Changed((f, _) => Holds(f.Detail) ? f with { Detail = Clean(f.Detail) } : f),
            Preflight = report.Preflight.Changed((p, _) => Holds(p.Detail) ? p with { Detail = Clean(p.Detail) } : p),
            Attributes = report.Attributes?.Changed((a, _) => Holds(a.Value) ? a with { Value = Clean(a.Value) } : a),
            Cloud = report.Cloud?.Changed((c, _) => Holds(c.Detail) ? c with { Detail = Clean(c.Detail) } : c),
            Table = report.Table with
            {
                Drift = CleanEach(report.Table.Drift),
                Services = report.Table.Services.Changed((s, _) => s.Refused.Any(Holds) ? s with { Refused = CleanEach(s.Refused) } : s),
            },
            CutOver = CleanCutOver(report.CutOver),
            Warnings = CleanEach(report.Warnings),
        };
    }

    public NodeEvent Clean(NodeEvent happened)
    {
        return !happened.Data.Values.Any(Holds) ? happened : happened with { Data = CleanData(happened.Data) };
    }

    public IReadOnlyList<ClusterEvent> Clean(IReadOnlyList<ClusterEvent> history) => _newestFirst.Length == 0 ? history
        : history.Changed((happened, _) => happened.Data.Values.Any(Holds) ? happened with { Data = CleanData(happened.Data) } : happened);

    public CommandResult Clean(CommandResult result)
    {
        return result with
        {
            Error = Clean(result.Error),
            Findings = result.Findings is { } findings ? CleanEach(findings) : null,
            Draft = result.Draft is { } draft
                ? draft with
                {
                    Findings = draft.Findings.Changed((f, _) => f with { Detail = Clean(f.Detail) }),
                    Conditions = draft.Conditions?.Changed((c, _) => c with { Detail = Clean(c.Detail) }),
                }
                : null,
            CutOver = result.CutOver is { } answer ? answer with { Report = CleanCutOver(answer.Report) } : null,
        };
    }

    private static IEnumerable<string> Searchable(IEnumerable<string> secrets) =>
        secrets.Where(value => value.Length >= SecretSearch.Shortest).Distinct(StringComparer.Ordinal);

    /// <summary>Names stay as they are even if a password equals one, because the portal matches them.</summary>
    private Dictionary<string, string> CleanData(IReadOnlyDictionary<string, string> data) => data.ToDictionary(
        d => d.Key,
        d => d.Key is "reason" or "detail" or "error" or "result" || d.Value.AsSpan().ContainsAny(' ', '…') ? Clean(d.Value) : d.Value,
        StringComparer.Ordinal);

    private CutOverReport? CleanCutOver(CutOverReport? report) => report is null ? null : report with
    {
        Differences = CleanEach(report.Differences),
        Obstacles = CleanEach(report.Obstacles),
        Watch = report.Watch is { } watch ? watch with { Groups = CleanGroups(watch.Groups), Fault = Clean(watch.Fault) } : null,
    };

    private IReadOnlyList<GroupReport> CleanGroups(IReadOnlyList<GroupReport> groups) =>
        groups.Changed((g, _) => Holds(g.Error) ? g with { Error = Clean(g.Error) } : g);

    private IReadOnlyList<string> CleanEach(IReadOnlyList<string> texts) => texts.Changed((text, _) => Clean(text));

    private bool Holds(string? text) => !ReferenceEquals(Clean(text), text);
}
