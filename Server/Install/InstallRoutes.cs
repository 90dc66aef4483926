using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Mvc;

namespace ClusterPortal.Server.Install;

/// <summary>What a node needs before it can sign in. Answers are plain text, because a shell script reads them.</summary>
public static class InstallRoutes
{
    public const string Prefix = "/install";

    /// <summary>It has all addresses of a machine, which may hold a thousand VIPs.</summary>
    private const int LongestForm = 64 * 1024;

    public static void Map(IEndpointRouteBuilder app)
    {
        var install = app.MapGroup(Prefix).AllowAnonymous().ExcludeFromDescription();
        install.MapGet("/node.sh", () =>
            Results.Stream(typeof(InstallRoutes).Assembly.GetManifestResourceStream("node.sh")!, "text/plain"));
        install.MapGet("/downloads/{name}", (string name, AgentDownloads downloads) =>
            downloads.Find(name) is { } file ? Results.File(file) : Results.NotFound());
        install.MapPost("/check", CheckAsync).DisableAntiforgery().WithMetadata(new RequestSizeLimitAttribute(LongestForm));
        install.MapGet("/fingerprint", ConfirmAsync);
        install.MapGet("/dismissal", DismissAsync);
    }

    private static Task<string> CheckAsync(IFormCollection form, InstallCheck check, CancellationToken cancellationToken) =>
        check.AnswerAsync(form["token"].ToString(), Applicant.Of(form), cancellationToken);

    /// <summary>
    /// Tells a revoked agent so: the revision that no longer names its node, or 0, and on a second line the cluster's signature. The agents
    /// of a deleted cluster get no answer, because they keep their cluster running.
    /// </summary>
    private static async Task<IResult> DismissAsync(
        Guid agent, Guid nonce, string? revision, RevokedAgents agents, LiveClusters live, ClusterSigner signer,
        CancellationToken cancellationToken)
    {
        var hash = revision is not null && revision.All(char.IsAsciiHexDigit) ? revision : "";
        if (await agents.FindAsync(agent, hash, cancellationToken) is not var (cluster, node, held)
            || live.Find(cluster)?.Head is not { } head)
            return Results.NotFound();
        var isNamed = head.Topology.Nodes.Any(n => n.Name == node);
        if (isNamed && await agents.IsSparedAsync(agent, cancellationToken))
            return Results.NotFound();
        // A removal stops what runs there. So it must follow from the agent's own revision, and must not be on trial.
        var removedIn = held < head.Revision.Number && head.Trial is null && !isNamed ? head.Revision.Number : 0;
        return await signer.SignAsync(cluster, PortalDismissal.Statement(cluster, agent, nonce, removedIn), cancellationToken) is { } signed
            ? Results.Text(FormattableString.Invariant($"{removedIn}\n{Convert.ToBase64String(signed)}"))
            : Results.NotFound();
    }

    /// <summary>Lets an agent follow a new TLS key: the fingerprint and, on a second line, the cluster's signature of it.</summary>
    private static async Task<IResult> ConfirmAsync(
        Guid cluster, Guid nonce, PublicAddress address, ClusterSigner signer, CancellationToken cancellationToken)
    {
        var fingerprint = address.Fingerprint ?? PortalFingerprint.None;
        return await signer.SignAsync(cluster, PortalFingerprint.Statement(cluster, nonce, fingerprint),
            cancellationToken) is { } signature
            ? Results.Text($"{fingerprint}\n{Convert.ToBase64String(signature)}")
            : Results.NotFound();
    }
}
