using ClusterPortal.Shared.Contracts;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status;

/// <summary>Corrects what the tests show about a watched VIP whose clients are still sent to its former owner.</summary>
internal static class MisdirectedClients
{
    public static ServedStatus Correct(ClusterView view, ServedStatus tested)
    {
        if (!view.IsObserved || tested is not { Address: { } vip, State: not ServedState.NotServed })
            return tested;
        var former = view.Reports.Where(report => report.CutOver?.Watch?.Misdirected?.Contains(vip, StringComparer.Ordinal) == true)
            .Select(report => report.Node).ToList();
        if (former.Count == 0 || view.HoldersOf(vip).Select(view.ReportOf).ToList() is not [{ } owner])
            return tested;

        // The packets may be from before the new owner's announcement.
        if (owner.CutOver?.Watch?.Changing.Contains(tested.Group, StringComparer.Ordinal) == true)
            return tested;
        var someAreServed = (owner.Traffic ?? []).Any(port => port.Address == vip && port.Completes);
        return tested with
        {
            State = someAreServed ? ServedState.Served : ServedState.NotServed,
            Evidence = someAreServed ? ServedEvidence.Traffic : null,
            FailsFor = former,
            Since = null,
            Fault = ServedFault.Misdirected,
            Message = Sentence.Text($"{owner.Node} has the VIP, but clients' packets still go to {Some(former)}."),
        };
    }
}
