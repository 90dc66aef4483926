using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Api;

/// <summary>Adds the dashboard's headline to a status. The API itself does not depend on the dashboard.</summary>
internal interface IVerdictSummary
{
    ClusterStatus AddTo(ClusterStatus status);
}
