using ClusterPortal.Shared.Topology.Effects;

namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>Refuses a new setting that would have no effect, and warns of a stored one.</summary>
internal static class EffectRules
{
    public static void Check(ClusterTopology topology, Findings findings)
    {
        foreach (var field in MisleadingField.AllIn(topology, findings.Index.Holders))
            Report(field, findings);
    }

    public static void Report(MisleadingField field, Findings findings)
    {
        if (findings.NewSettings is { } settings && IsRefused(field, settings))
            findings.Error(field.Pointer, field.Code, field.Explain());
        else
            findings.Warning(field.Pointer, field.Code, field.Explain());
    }

    private static bool IsRefused(MisleadingField field, NewSettings settings) => field.Effect switch
    {
        Effect.None => settings.Contains(field.Pointer),
        Effect.OnlyInTable => settings.IsInStoredPart(field.Pointer) && settings.Contains(field.Pointer),
        _ => false,
    };
}
