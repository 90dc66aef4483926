using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>What the database has yet to take. Of each span only the last change counts.</summary>
internal sealed class UnsavedSpans
{
    private readonly Dictionary<(Guid, string, long), (AvailabilitySpan Span, Write How)> _changes = [];

    private enum Write
    {
        Save,
        Complete,
        Delete,
    }

    public int Count => _changes.Count;

    /// <value>Outages first: a served span may cover one.</value>
    public List<AvailabilitySpan> Saved => [.. All(Write.Save).OrderBy(span => span.State != ServedState.NotServed)];

    /// <value>See <see cref="AvailabilityStore.CompleteAsync"/>.</value>
    public List<AvailabilitySpan> Completed => [.. All(Write.Complete)];

    public List<AvailabilitySpan> Deleted => [.. All(Write.Delete)];

    public List<AvailabilitySpan> Save(List<AvailabilitySpan> spans) => Note(spans, Write.Save);

    public List<AvailabilitySpan> Complete(List<AvailabilitySpan> spans) => Note(spans, Write.Complete);

    public void Delete(List<AvailabilitySpan> spans) => Note(spans, Write.Delete);

    public void Clear() => _changes.Clear();

    private IEnumerable<AvailabilitySpan> All(Write how) => _changes.Values.Where(one => one.How == how).Select(one => one.Span);

    private List<AvailabilitySpan> Note(List<AvailabilitySpan> spans, Write how)
    {
        foreach (var span in spans)
            _changes[(span.ClusterId, span.Subject, span.Id)] = (span, how);
        return spans;
    }
}
