using ClusterPortal.Client.Model.Services;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Actions;

/// <summary>What an operation does, with a real server called by its name.</summary>
internal static class OperationTitle
{
    public static string Of(ClusterOperation operation, ClusterStatus status, DateTimeOffset now, IStringLocalizer words)
    {
        var isOnServer = operation.Kind is OperationKind.Drain or OperationKind.Undrain or OperationKind.RunCheck;
        if (!isOnServer || operation.Subject.Split('/') is not [var service, var remote])
            return words.Operation(operation);
        var server = ServiceRows.Of(status, now).FirstOrDefault(row => row.Name == service)?.TitleOf(remote) ?? remote;
        return words.Operation(operation with { Subject = words.Say("Operation_Server", ("server", server), ("service", service)) });
    }
}
