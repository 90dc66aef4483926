using Microsoft.AspNetCore.Authorization;

namespace ClusterPortal.Server.Access;

/// <summary>The caller has this role where the endpoint acts: see <see cref="Actor.For"/>.</summary>
public sealed class RoleRequirement(string role) : AuthorizationHandler<RoleRequirement>, IAuthorizationRequirement
{
    protected override Task HandleRequirementAsync(AuthorizationHandlerContext context, RoleRequirement requirement)
    {
        var actor = context.Resource is HttpContext http ? Actor.For(http, context.User) : Actor.Of(context.User);
        if (requirement == this && actor?.Has(role) == true)
            context.Succeed(requirement);
        return Task.CompletedTask;
    }
}
