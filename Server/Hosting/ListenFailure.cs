using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;

namespace ClusterPortal.Server.Hosting;

/// <summary>Turns a failure to listen into its cause and remedy, and an ordinary exit that stops the private PostgreSQL.</summary>
public static class ListenFailure
{
    private const string Setting = "the setting Urls (--urls, or /etc/clusterportal/server.conf)";

    /// <returns>The exit code.</returns>
    public static async Task<int> ExplainAsync(Func<Task> run)
    {
        try
        {
            await run();
            return 0;
        }
        catch (Exception e) when (Explain(e) is { } explanation)
        {
            await Console.Error.WriteLineAsync("The portal cannot listen. " + explanation);
            return 1;
        }
    }

    private static string? Explain(Exception failure) => failure switch
    {
        IOException { InnerException: AddressInUseException } =>
            $"{failure.Message} Stop the program that has the port (ss -ltnp names it), or choose another port in {Setting}.",
        SocketException { SocketErrorCode: SocketError.AccessDenied } =>
            $"A port below 1024 needs CAP_NET_BIND_SERVICE. Grant it, or choose a higher port in {Setting}.",
        SocketException { SocketErrorCode: SocketError.AddressNotAvailable } =>
            $"This machine does not have the address in {Setting}. Use one of its own, or * for all.",
        _ => null,
    };
}
