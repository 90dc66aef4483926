using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Services;

/// <summary>The filter and the last answer of the connection list on a service's page. It reads only on request.</summary>
public sealed class ConnectionSearch
{
    public string Client { get; set; } = "";

    public string RealServer { get; set; } = "";

    public string State { get; set; } = "";

    public int Limit { get; set; } = ConnectionFilter.UsualLimit;

    public bool IsReading { get; private set; }

    /// <value>Null before the first reading, and after an error.</value>
    public ConnectionList? List { get; private set; }

    public PortalError? Error { get; private set; }

    public DateTimeOffset ReadAt { get; private set; }

    public async Task ReadAsync(IPortal portal, string cluster, string service, DateTimeOffset now)
    {
        IsReading = true;
        try
        {
            var answer = await portal.Connections(cluster, service, new(Client, RealServer, State, Limit));
            List = answer.Value;
            Error = answer.Error;
            ReadAt = now;
        }
        finally
        {
            IsReading = false;
        }
    }
}
