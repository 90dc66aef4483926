using System.Security.Claims;
using System.Text.Encodings.Web;
using ClusterPortal.Client;
using ClusterPortal.Client.Model;
using ClusterPortal.Client.Tests.Fakes;
using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;

namespace ClusterPortal.EndToEnd.Tests.Look;

/// <summary>The whole dashboard over invented clusters that stand still: every state can be looked at, without root, network or database.</summary>
public sealed class SamplePortal : IAsyncDisposable
{
    private readonly WebApplication _app;

    private SamplePortal(WebApplication app) => _app = app;

    public Uri Address => new(_app.Urls.First());

    /// <param name="shared">What all pages talk to. Null: each has its own.</param>
    public static async Task<SamplePortal> StartAsync(FakePortal? shared = null)
    {
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions
        {
            ApplicationName = typeof(SamplePortal).Assembly.GetName().Name, // a test host has another one, and the static files go by it
            ContentRootPath = AppContext.BaseDirectory,
            EnvironmentName = Environments.Development,
        });
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton<TimeProvider>(new FakeTimeProvider(Samples.Now));
        builder.Services.AddRazorComponents().AddInteractiveServerComponents();
        builder.Services.AddCascadingAuthenticationState();
        builder.Services.AddAuthentication(SignedIn.Name).AddScheme<AuthenticationSchemeOptions, SignedIn>(SignedIn.Name, null);
        builder.Services.AddAuthorization();
        builder.Services.AddDashboard();
        builder.Services.AddScoped<IPortal>(_ => shared ?? Showcase.Portal());
        var app = builder.Build();
        app.UseRequestLocalization(o => o.SetDefaultCulture(Dashboard.Cultures[0]).AddSupportedCultures([.. Dashboard.Cultures]).AddSupportedUICultures([.. Dashboard.Cultures]));
        app.UseRouting();
        app.UseAuthentication();
        app.UseAuthorization();
        app.UseAntiforgery();
        app.MapStaticAssets();
        app.MapManualImages();
        app.MapGet("/api/v1/me", () => "ada"); // an open page asks whether its session still holds
        app.MapRazorComponents<App>().AddInteractiveServerRenderMode();
        await app.StartAsync();
        return new SamplePortal(app);
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    private sealed class SignedIn(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory log, UrlEncoder encoder)
        : AuthenticationHandler<AuthenticationSchemeOptions>(options, log, encoder)
    {
        public const string Name = "sample";

        protected override Task<AuthenticateResult> HandleAuthenticateAsync() =>
            Task.FromResult(AuthenticateResult.Success(new AuthenticationTicket(new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, "ada")], Name)), Name)));
    }
}
