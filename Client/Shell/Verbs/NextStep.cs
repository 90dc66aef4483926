using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>
/// These actions last until another command ends them, so each names that command. It does so before it waits, because the wait may
/// fail or be interrupted, and its last line is for the result.
/// </summary>
internal static class NextStep
{
    public static void Print(OperationRequest done)
    {
        var arguments = done.Kind switch
        {
            OperationKind.Standby => $"{OperationKind.Online} {done.Node}",
            OperationKind.Maintenance => $"{OperationKind.EndMaintenance} {done.Node}",
            OperationKind.OutOfService => $"{OperationKind.InService} {done.Node}",
            OperationKind.Drain when done.Service is null => $"{OperationKind.Undrain} {done.RealServer}",
            OperationKind.Drain => $"{OperationKind.Undrain} {done.Service} {done.RealServer}",
            _ => "",
        };
        if (arguments.Length > 0)
            Terminal.Note($"The command \"{arguments}\" undoes this.");
    }
}
