using System.Net;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips.Cloud;

/// <summary>Runs a VIP's attach command. A result has no secrets, and is null if the call was cancelled.</summary>
internal static class AttachCommand
{
    /// <summary>The exit status of <c>check</c> when the cloud delivers the address elsewhere or nowhere.</summary>
    public const int Elsewhere = 3;

    public static ProgramEnd? Attach(IpResource vip, CancellationToken cancellationToken) =>
        Run(vip, "attach", vip.StartTimeoutMs, cancellationToken);

    public static ProgramEnd? Check(IpResource vip, CancellationToken cancellationToken) =>
        Run(vip, "check", vip.MonitorTimeoutMs, cancellationToken);

    public static bool IsSame(IpResource vip, IpResource other) =>
        vip.Attach!.SequenceEqual(other.Attach!, StringComparer.Ordinal) && vip == other with { Attach = vip.Attach };

    private static ProgramEnd? Run(IpResource vip, string verb, int timeoutMs, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
            return null;
        // Scripts compare the address as text with an API's answer, which has the form of RFC 5952.
        var call = new ProgramCall([.. vip.Attach!, verb, IPAddress.Parse(vip.Address).ToString()]);
        var end = ProgramRun.Run(call, TimeSpan.FromMilliseconds(timeoutMs), cancellationToken);
        var secrets = Redactor.Of(new ClusterTopology { Name = "", Groups = [new Group { Name = vip.Name, Resources = [vip] }] });
        return cancellationToken.IsCancellationRequested ? null
            : end with { Output = secrets.Clean(end.Output), Errors = secrets.Clean(end.Errors) };
    }
}
