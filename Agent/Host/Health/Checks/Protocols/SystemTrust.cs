using System.Security.Cryptography.X509Certificates;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>Keeps .NET's copies of the system's CA certificates from piling up.</summary>
/// <remarks>
/// .NET reads them every five minutes, once for each handshake that is waiting then, even if the handshake brings roots of its own.
/// A copy holds nearly a megabyte of OpenSSL's memory until a full garbage collection, which an agent rarely has.
/// </remarks>
internal static class SystemTrust
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);
    private static readonly Lock Gate = new();

    /// <summary>One root of the latest copy. While it is held, no later copy can have its address.</summary>
    private static X509Certificate2? _witness;
    private static Instant _looked = Instant.Past;

    /// <summary>Call it before each handshake.</summary>
    public static void Refresh() => Refresh(LeaseClock.Now);

    internal static void Refresh(Instant now)
    {
        lock (Gate)
        {
            // This store is nearly empty, and is loaded with the roots. So one thread does a load that is due, and the others wait here.
            FirstOf(StoreName.CertificateAuthority)?.Dispose();
            if (now < _looked + Interval)
                return;
            using var former = _witness;
            (_witness, _looked) = (FirstOf(StoreName.Root), now);
            if (former is not null && former.Handle != _witness?.Handle)
                GC.Collect();
        }
    }

    private static X509Certificate2? FirstOf(StoreName name)
    {
        using var store = new X509Store(name, StoreLocation.LocalMachine);
        try
        {
            store.Open(OpenFlags.ReadOnly);
            var all = store.Certificates;
            foreach (var other in all.Skip(1))
                other.Dispose();
            return all.FirstOrDefault();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null; // the handshake reports it
        }
    }
}
