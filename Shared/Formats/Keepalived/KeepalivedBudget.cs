using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Limits on what the files of one import may expand to. The first line that exceeds one gets the error.</summary>
internal sealed class KeepalivedBudget
{
    /// <summary>Each config id is a node, for which the whole file is read again.</summary>
    public const int MostIds = 16;

    private const int MostLines = 2_000_000;
    private const int MostSteps = 200_000;
    private const int MostTableEntries = 400_000;

    private long _lines;
    private long _steps;
    private long _entries;

    public bool IsExhausted { get; private set; }

    public bool Line(SourceLine at) => Within(++_lines > MostLines, at);

    /// <summary>A substitution, or a round of a loop.</summary>
    public bool Step(SourceLine at, int count = 1) => Within((_steps += count) > MostSteps, at);

    /// <summary>Virtual services and their real servers, which ranges of addresses multiply.</summary>
    public bool Entries(SourceLine at, long count) => Within((_entries += count) > MostTableEntries, at);

    public void Exhaust(SourceLine at, Sentence why)
    {
        if (!IsExhausted)
            at.Error(1, why);
        IsExhausted = true;
    }

    private bool Within(bool exceeded, SourceLine at)
    {
        if (exceeded && !IsExhausted)
        {
            Exhaust(at, $"The files expand too far. The limits are {MostLines} lines, {MostSteps} substitutions and loop rounds, "
                + $"and {MostTableEntries} IPVS entries for all nodes together.");
        }

        return !IsExhausted;
    }
}
