using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Where something is written in an imported file.</summary>
internal readonly record struct Place(SourceLine Line, int Column)
{
    public void Applied(Sentence message) => Line.Applied(message);

    public void Translated(Sentence message) => Line.Translated(message);

    public void Warn(Sentence message) => Line.Warning(Column, message);

    public void Error(Sentence message) => Line.Error(Column, message);
}
