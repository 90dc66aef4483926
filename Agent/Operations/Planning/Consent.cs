using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>What a caller has agreed to. Without either member, that is the default of <see cref="Allowance"/>.</summary>
/// <param name="Allow">An <see cref="Allowance"/>.</param>
/// <param name="Accept">The <see cref="TopologyPlan.Consent"/> of the plan that the caller has seen.</param>
public sealed record Consent(string? Allow = null, string? Accept = null)
{
    /// <summary>More would not fit into a URL. A longer plan is named as a whole, and is then accepted only if it is the same.</summary>
    private const int MostNamed = 200;

    /// <summary>A downtime is worse than the one shown if it exceeds twice that by this much.</summary>
    private const double DowntimeMarginMs = 5_000;

    /// <value>What the request itself asks to stop, if anything.</value>
    public NamedStop? NamedStop { get; init; }

    /// <value>No prediction can refuse the call.</value>
    public bool AllowsAll => Allow == Allowance.Stop && Accept is null;

    /// <value>An unknown result refuses the call too, so it needs a whole prediction.</value>
    public bool IsStrict => LimitsEffects || Accept is not null;

    public bool LimitsEffects => Allowance.IsLimit(Allow);

    /// <value>Null: it is valid.</value>
    public PortalError? Mistake => Allow is null or Allowance.Stop || LimitsEffects ? null
        : Invalid($"allow must be none, interruption or stop.");

    /// <summary>Unless the caller is strict, a request goes on without its prediction after this time. It may be an emergency.</summary>
    /// <param name="mayRefuse">False: the prediction could only warn.</param>
    public static TimeSpan LongestPrediction(bool mayRefuse) => TimeSpan.FromSeconds(mayRefuse ? 30 : 5);

    /// <summary>A short hash for each impact and caveat, followed by the downtime in seconds where that is known.</summary>
    public static string To(Outlook outlook)
    {
        var names = outlook.Impacts.Concat(outlook.Latent)
            .Select(impact => impact.DowntimeMs is { } ms
                ? string.Create(CultureInfo.InvariantCulture, $"{NameOf(impact)}~{Math.Ceiling(ms / 1_000)}")
                : NameOf(impact))
            .Concat(outlook.Caveats.Select(Hash)).ToList();
        return names.Count == 0 ? TopologyPlan.NoImpact : names.Count > MostNamed ? Whole(outlook) : string.Join('.', names);
    }

    /// <summary>Null: the caller has agreed to all of it.</summary>
    public PortalError? Refusal(Outlook outlook)
    {
        if (LimitsEffects
            && Allowance.Exceeding(Allow, outlook.Impacts).Select(i => i.Message).Concat(outlook.Caveats).ToList() is [_, ..] forbidden)
            return PortalError.Of(Codes.ImpactNotAllowed, $"Nothing was changed, because allow={Allow} forbids this: {First(forbidden)}");
        if (Allow is null && Accept is null && Allowance.Exceeding(allowed: null, outlook.Impacts, NamedStop) is [_, ..] stops)
        {
            var outage = First([.. stops.Select(impact => impact.Message)]);
            return PortalError.Of(Codes.ImpactNotAllowed,
                $"Nothing was changed, because this could cause an outage: {outage} To accept that, give allow=stop.");
        }

        return Unseen(outlook) is [_, ..] unseen
            ? PortalError.Of(Codes.ImpactNotAllowed, $"Nothing was changed, because the accepted plan did not show this: {First(unseen)}")
            : null;
    }

    private List<string> Unseen(Outlook outlook)
    {
        if (Accept is null || Accept == Whole(outlook))
            return [];
        var shown = Accept.Split('.').Select(name => name.Split('~')).ToLookup(
            parts => parts[0],
            parts => int.TryParse(parts.ElementAtOrDefault(1), CultureInfo.InvariantCulture, out var s) ? s * 1_000.0 : (double?)null,
            StringComparer.Ordinal);
        return
        [
            .. outlook.Impacts.Concat(outlook.Latent).Where(impact => !IsShown(impact)).Select(impact => impact.Message),
            .. outlook.Caveats.Where(caveat => !shown.Contains(Hash(caveat))),
        ];

        bool IsShown(Impact impact) => shown[NameOf(impact)].Any(ms => !(impact.DowntimeMs > (2 * ms) + DowntimeMarginMs))
            || shown.Contains(NameOf(impact with { Effect = ImpactEffect.Stop, To = null }));
    }

    private static Sentence First(List<string> reasons) => reasons.Count == 1 ? Sentence.Reported(reasons[0])
        : $"{Sentence.Reported(reasons[0])} The plan lists {reasons.Count - 1} more.";

    private static PortalError Invalid(Sentence message) =>
        PortalError.Of(Codes.Invalid, message, [ValidationProblem.Of("/allow", "unknown-value", message)]);

    private static string Whole(Outlook outlook) => Hash(string.Join('\n',
        outlook.Impacts.Concat(outlook.Latent).Select(NameOf).Concat(outlook.Caveats).Order(StringComparer.Ordinal)));

    private static string NameOf(Impact impact) => Hash($"{impact.Kind} {impact.Subject} {impact.Effect} {impact.To}");

    private static string Hash(string text) => Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 6));
}
