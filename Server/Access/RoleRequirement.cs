using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.SignalR;

namespace ClusterPortal.Server.Access;

/// <summary>The caller has this role where the endpoint acts: see <see cref="Actor.For"/>.</summary>
public sealed class RoleRequirement(string role) : AuthorizationHandler<RoleRequirement>, IAuthorizationRequirement
{
    /// <value>For the fallback policy. SignalR applies that to each call, although the hub's own policy has admitted the connection.</value>
    public bool PassesHubCalls { get; init; }

    protected override Task HandleRequirementAsync(AuthorizationHandlerContext context, RoleRequirement requirement)
    {
        var actor = context.Resource is HttpContext http ? Actor.For(http, context.User) : Actor.Of(context.User);
        var isPassed = PassesHubCalls && context.Resource is HubInvocationContext;
        if (requirement == this && (isPassed || actor?.Has(role) == true))
            context.Succeed(requirement);
        return Task.CompletedTask;
    }
}
