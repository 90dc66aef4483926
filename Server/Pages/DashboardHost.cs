using ClusterPortal.Client;
using ClusterPortal.Client.Model;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Api;
using ClusterPortal.Shared.Alerting;
using Microsoft.AspNetCore.Components.Authorization;

namespace ClusterPortal.Server.Pages;

/// <summary>Hosts the dashboard in the portal's process.</summary>
public static class DashboardHost
{
    public static void Add(IServiceCollection services)
    {
        services.AddRazorComponents().AddInteractiveServerComponents();
        services.AddCascadingAuthenticationState();
        services.AddScoped<AuthenticationStateProvider, RevalidatingUser>();
        services.AddDashboard();
        services.AddScoped<Portal>();
        services.AddScoped(s => GuardedPortal.Over(s.GetRequiredService<Portal>(), s.GetRequiredService<AuthenticationStateProvider>()));
        services.AddCascadingValue(
            s => new SignInChoices(s.GetRequiredService<OidcSettings>() is { IsOn: true } oidc ? oidc.DisplayName : null));
        services.AddSingleton<IAlertWording, AlertWording>();
        services.AddSingleton<IVerdictSummary, VerdictSummary>();
    }

    public static void UseLanguages(IApplicationBuilder app) => app.UseRequestLocalization(o => o
        .SetDefaultCulture(Dashboard.Cultures[0])
        .AddSupportedCultures([.. Dashboard.Cultures])
        .AddSupportedUICultures([.. Dashboard.Cultures]));

    public static void Map(IEndpointRouteBuilder app)
    {
        app.MapStaticAssets().AllowAnonymous();
        app.MapRazorComponents<App>().AddInteractiveServerRenderMode().WithMetadata(new FiltersClusters());
        app.MapManualImages().WithMetadata(new FiltersClusters());
        AccountPages.Map(app);
    }
}
