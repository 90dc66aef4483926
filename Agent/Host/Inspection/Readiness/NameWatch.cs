using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Inspection.Readiness;

/// <summary>
/// Asks for the nodes' names. getaddrinfo(3) cannot be cancelled and takes as long as resolv.conf(5) allows, so it gets a thread that nobody waits for, one at a time.
/// </summary>
internal sealed class NameWatch(Func<string, bool> resolves)
{
    private Task? _asking;
    private volatile PreflightFinding? _finding;

    /// <summary>Null: no answer yet. Readable from any thread.</summary>
    public PreflightFinding? Finding => _finding;

    public static bool SystemResolves(string name)
    {
        try
        {
            return Dns.GetHostAddresses(name).Length > 0;
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return false;
        }
    }

    public void Ask(IReadOnlyList<string> names)
    {
        if (_asking is { IsCompleted: false })
            return;
        _asking = Threads.Start("names", () => _finding = Preflight.OfNames(names.FirstOrDefault(name => !resolves(name))));
    }
}
