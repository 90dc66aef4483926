using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Api;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;

namespace ClusterPortal.Server.Hosting;

/// <summary>Who gets in, by which credentials, and what each role may. What says nothing needs a viewer of all clusters.</summary>
public static class AccessRules
{
    private const string Either = "either";

    public static void Add(IServiceCollection services, IConfiguration configuration)
    {
        var oidc = new OidcSettings(configuration);
        services.AddSingleton(oidc).AddSingleton<SingleSignOn>().AddSingleton<SignIns>().AddSingleton<Refusals>();
        if (oidc.IsOn)
            services.AddAuthentication().AddOpenIdConnect(SingleSignOn.SchemeName, o => SingleSignOn.Configure(o, oidc));
        services.AddAuthentication(o => o.DefaultScheme = Either)
            .AddPolicyScheme(Either, displayName: null, o => o.ForwardDefaultSelector = static http =>
                IsForAgents(http.Request.Path) ? AgentAuthentication.SchemeName
                : http.Request.Headers.Authorization.Count > 0 ? ApiTokenAuthentication.SchemeName : Sessions.SchemeName)
            .AddCookie(Sessions.Configure)
            .AddScheme<AuthenticationSchemeOptions, ApiTokenAuthentication>(ApiTokenAuthentication.SchemeName, configureOptions: null)
            .AddScheme<AuthenticationSchemeOptions, AgentAuthentication>(AgentAuthentication.SchemeName, configureOptions: null);
        services.AddAuthorizationBuilder()
            .AddPolicy(Roles.Viewer, Needs(Roles.Viewer))
            .AddPolicy(Roles.Operator, Needs(Roles.Operator))
            .AddPolicy(Roles.Admin, Needs(Roles.Admin))
            .AddPolicy(AgentAuthentication.SchemeName, p => p.AddAuthenticationSchemes(AgentAuthentication.SchemeName).RequireRole(AgentAuthentication.SchemeName))
            .SetFallbackPolicy(new([new RoleRequirement(Roles.Viewer) { PassesHubCalls = true }], []))
            .SetDefaultPolicy(Needs(Roles.Viewer));
    }

    private static bool IsForAgents(PathString path) => path.StartsWithSegments("/hubs/agent", StringComparison.OrdinalIgnoreCase)
        || path.StartsWithSegments(OwnServiceApi.Prefix, StringComparison.OrdinalIgnoreCase);

    private static AuthorizationPolicy Needs(string role) => new([new RoleRequirement(role)], []);
}
