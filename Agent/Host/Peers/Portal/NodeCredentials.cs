using System.Net;
using ClusterPortal.Agent.Host.Platform.Errors;

namespace ClusterPortal.Agent.Host.Peers.Portal;

/// <summary>Signs REST requests as this agent.</summary>
internal sealed class NodeCredentials(PortalAddress portal, PortalSignIn signIn) : DelegatingHandler(portal.CreateHandler())
{
    /// <summary>Half the time for which the portal accepts a nonce.</summary>
    private const int RenewAfterMs = 30_000;

    private string? _token;
    private long _signedAt;

    public HttpClient NewClient() =>
        new(this, disposeHandler: false) { BaseAddress = new Uri(portal.Root, "api/"), Timeout = Timeout.InfiniteTimeSpan };

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (_token is null || Environment.TickCount64 - _signedAt > RenewAfterMs)
        {
            _signedAt = Environment.TickCount64;
            _token = await SignInAsync(cancellationToken);
        }

        request.Headers.Authorization = new("Bearer", _token);
        var response = await base.SendAsync(request, cancellationToken);
        if (response.StatusCode != HttpStatusCode.Unauthorized)
            return response;
        response.Dispose();
        throw new AgentException($"The portal {portal.Text} no longer accepts this node's key. Enrol the node again.");
    }

    private async Task<string?> SignInAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await signIn.TokenAsync(cancellationToken);
        }
        catch (HttpRequestException e)
        {
            // The request itself has not been sent, so it cannot have been carried out.
            throw new HttpRequestException(HttpRequestError.ConnectionError, e.Message, e.InnerException);
        }
    }
}
