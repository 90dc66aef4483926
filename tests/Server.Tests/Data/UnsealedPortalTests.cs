using System.Net.Http.Json;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Server.Tests.Data;

public sealed class UnsealedPortalTests : IAsyncLifetime, ILogger<DataProtectionKeys>
{
    private readonly PortalFixture _portal = new() { Settings = { ["SealingKey"] = "" } };
    private readonly List<string> _warnings = [];

    public Task InitializeAsync() => _portal.InitializeAsync();

    public Task DisposeAsync() => ((IAsyncLifetime)_portal).DisposeAsync();

    [Fact]
    public async Task A_portal_without_a_sealing_key_works_and_warns_its_admins()
    {
        await _portal.CreateAsync(Samples.Topology(Samples.Name()));
        Assert.Contains("SealingKey is not set", await OverviewAsync(Roles.Admin), StringComparison.Ordinal);
        Assert.DoesNotContain("SealingKey", await OverviewAsync(Roles.Viewer), StringComparison.Ordinal);

        await ActivatorUtilities.CreateInstance<DataProtectionKeys>(_portal.Services, this).PrepareAsync(CancellationToken.None);
        Assert.StartsWith("SealingKey is not set", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter) =>
        _warnings.Add(formatter(state, exception));

    private async Task<string> OverviewAsync(string role)
    {
        var (name, password) = ("the-" + role, Guid.NewGuid().ToString());
        await _portal.SaveUserAsync(name, role, password);
        using var browser = _portal.Anonymous();
        (await browser.PostAsJsonAsync("/api/v1/sign-in", new { name, password })).EnsureSuccessStatusCode();
        return await browser.GetStringAsync("/");
    }
}
