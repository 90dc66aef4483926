using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Api;
using ClusterPortal.Server.Api.OpenApi;
using ClusterPortal.Server.Cli;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Hosting;
using ClusterPortal.Server.Install;
using ClusterPortal.Server.Monitoring;
using ClusterPortal.Server.Pages;

if (PortalCommands.Has(args))
    return await PortalCommands.RunAsync(args, CancellationToken.None);

// The pages' files and the settings lie beside the program, wherever it is started from.
var builder = WebApplication.CreateBuilder(new WebApplicationOptions { Args = args, ContentRootPath = AppContext.BaseDirectory });
string connectionString;
PrivatePostgres? own;
try
{
    (connectionString, own) = await DataServices.FindAsync(builder.Configuration, Console.Error.WriteLine, CancellationToken.None);
}
catch (InvalidOperationException e)
{
    await Console.Error.WriteLineAsync(e.Message);
    return 1;
}

await using var postgres = own;
builder.WebHost.ConfigureKestrel(k =>
{
    k.AddServerHeader = false;
    k.Limits.MaxRequestBodySize = Requests.MaxBodyBytes;
    k.ConfigureHttpsDefaults(k.ApplicationServices.GetRequiredService<PortalCertificate>().Configure);
    PortalSocket.Listen(k, builder.Configuration);
});
// What goes wrong with a command is thrown to whoever asked; the log of each would drown the rest.
builder.Logging.AddFilter("Microsoft.EntityFrameworkCore", LogLevel.Warning).AddFilter("Microsoft.EntityFrameworkCore.Database.Command", LogLevel.None)
    .AddFilter("Microsoft.EntityFrameworkCore.Query", LogLevel.None).AddFilter("Microsoft.EntityFrameworkCore.Update", LogLevel.None)
    .AddFilter("Microsoft.AspNetCore", LogLevel.Warning).AddFilter(typeof(ApiTokenAuthentication).FullName, LogLevel.Warning).AddFilter(typeof(AgentAuthentication).FullName, LogLevel.Warning)
    .AddFilter("Microsoft.AspNetCore.DataProtection.KeyManagement.XmlKeyManager", LogLevel.Error) // SealingKey seals what it would warn of
    .AddSimpleConsole(o => o.SingleLine = true);
builder.Services.AddSystemd(); // reports readiness when systemd started this process
DataServices.Add(builder.Services, connectionString);
PortalServices.Add(builder.Services, builder.Configuration);

var app = builder.Build();
var proxies = new TrustedProxies(app.Configuration);
if ((proxies.Problem ?? app.Services.GetRequiredService<OidcSettings>().Problem
    ?? app.Services.GetRequiredService<PublicAddress>().Prepare()) is { } problem)
{
    await Console.Error.WriteLineAsync(problem);
    return 1;
}

await app.Services.GetRequiredService<Startup>().PrepareAsync(app.Lifetime.ApplicationStopping);
app.UseDraining();
proxies.Use(app);
app.UsePathPrefix();
app.UseSecurityHeaders();
app.Use(Problems.WatchCommitsAsync);
app.UseExceptionHandler();
app.UseStatusCodePages();
app.UseWhen(http => HttpMethods.IsGet(http.Request.Method) && !http.Request.Path.StartsWithSegments("/api", StringComparison.OrdinalIgnoreCase) && http.Request.GetTypedHeaders().Accept.Any(a => a.MatchesMediaType("text/html")),
    pages => pages.UseStatusCodePagesWithReExecute("/not-found"));
if (!app.Environment.IsDevelopment())
    app.UseHsts();
DashboardHost.UseLanguages(app);
app.UseRouting();
app.UseAuthentication();
app.Use(Refusals.WatchAsync);
app.UseSameSiteWrites();
app.UseRateLimiter();
app.UseAuthorization();
app.UseMiddleware<BodyLimits>();
app.UseAntiforgery();
app.UseMiddleware<StreamLimits>();
app.UseMiddleware<StreamGuard>();
app.Use(UnusedParameters.CheckAsync);
app.UseMiddleware<Idempotency>();
app.UseMiddleware<ReadYourWrites>();
ApiDescription.Use(app);

DashboardHost.Map(app);
app.MapHub<AgentHub>("/hubs/agent");
app.MapHub<LiveHub>(LiveHub.Path, o => o.TransportSendTimeout = app.Services.GetRequiredService<StreamLimits>().WriteTimeout)
    .WithMetadata(new Streams());
MonitoringApi.Map(app);
ApiRoutes.Map(app);
OwnServiceApi.Map(app);
InstallRoutes.Map(app);
app.Lifetime.ApplicationStarted.Register(() => app.Services.GetRequiredService<Startup>().Started(app.Urls));
return await ListenFailure.ExplainAsync(() => app.RunAsync());
