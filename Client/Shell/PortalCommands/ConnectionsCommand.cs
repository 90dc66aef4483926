using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

internal static class ConnectionsCommand
{
    public static async Task RunAsync(Session session)
    {
        var service = PortalRequest.Segment(ConnectionsVerb.ServiceOf(session.Args));
        var filter = ConnectionsVerb.FilterOf(session.Args);
        var query = FormattableString.Invariant(
            $"limit={filter.Limit}&client={Escaped(filter.Client)}&realServer={Escaped(filter.RealServer)}&state={Escaped(filter.State)}");
        var answer = await session.Portal.GetAsync($"{await session.ClusterAsync()}/virtual-services/{service}/connections?{query}");
        ConnectionsVerb.Print(CliJson.Read<ConnectionList>(answer), answer, session.Printer);
    }

    private static string Escaped(string? value) => Uri.EscapeDataString(value ?? "");
}
