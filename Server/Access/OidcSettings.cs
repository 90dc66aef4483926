using System.Globalization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Access;

/// <summary>
/// The settings below <c>Oidc</c>. A mistake stops the portal at its start: a misspelt limit must not grant every cluster.
/// </summary>
public sealed class OidcSettings
{
    private const int MaxSessionHours = 7 * 24;

    private static readonly string[] Keys =
        ["Authority", "ClientId", "ClientSecret", "DisplayName", "Scopes", "NameClaim", "GroupsClaim", "SessionHours", "Roles"];

    private readonly IConfigurationSection _section;
    private readonly List<(string Group, Grant Grant)> _roles = [];

    public OidcSettings(IConfiguration configuration)
    {
        _section = configuration.GetSection("Oidc");
        if (_section.AsEnumerable().All(setting => string.IsNullOrEmpty(setting.Value)))
            return;
        Problem = Check() ?? _section.GetSection("Roles").GetChildren().Select(AddRole).FirstOrDefault(problem => problem is not null);
        IsOn = Problem is null;
    }

    public bool IsOn { get; }

    /// <value>Why the portal cannot start; null if it can.</value>
    public string? Problem { get; }

    public string Authority => Text("Authority") ?? "";

    public string? ClientId => Text("ClientId");

    public string? ClientSecret => Text("ClientSecret");

    public string DisplayName => Text("DisplayName") ?? new Uri(Authority).Host;

    public IEnumerable<string> Scopes => List(_section.GetSection("Scopes")) ?? ["profile", "email"];

    public string NameClaim => Text("NameClaim") ?? "preferred_username";

    public string GroupsClaim => Text("GroupsClaim") ?? "groups";

    public TimeSpan SessionLifetime =>
        double.TryParse(Text("SessionHours") ?? "8", CultureInfo.InvariantCulture, out var hours) && hours is > 0 and <= MaxSessionHours
            ? TimeSpan.FromHours(hours)
            : TimeSpan.Zero;

    public Rights RightsOf(IEnumerable<string> groups)
    {
        var held = groups.ToHashSet(StringComparer.Ordinal);
        return new(_roles.Where(role => held.Contains(role.Group)).Select(role => role.Grant));
    }

    private string? Check()
    {
        if (Unknown(_section, Keys) is { } unknown)
            return unknown;
        if (!Uri.TryCreate(Authority, UriKind.Absolute, out var url)
            || url is not ({ Scheme: "https" } or { Scheme: "http", IsLoopback: true }))
            return "The setting Oidc:Authority must be the provider's https URL, such as https://login.example/realms/ops.";
        if (ClientId is null)
            return "The setting Oidc:ClientId is missing. Register the portal with the provider and set its client id.";
        if (SessionLifetime == TimeSpan.Zero)
            return $"The setting Oidc:SessionHours must be a number above 0 and at most {MaxSessionHours}.";
        return _section.GetSection("Roles").GetChildren().Any() ? null
            : "Single sign-on gives nobody a role. Set Oidc:Roles:0:Group and Oidc:Roles:0:Role.";
    }

    private string? AddRole(IConfigurationSection entry)
    {
        if (Unknown(entry, ["Group", "Role", "Clusters"]) is { } unknown)
            return unknown;
        if (entry["Group"] is not { Length: > 0 } group)
            return $"The setting {entry.Path}:Group is missing. Name the provider's group that gets this role.";
        var isLimited = entry.GetChildren().Any(child => child.Key.Equals("Clusters", StringComparison.OrdinalIgnoreCase));
        var rights = RightsRules.Parse(entry["Role"], isLimited ? List(entry.GetSection("Clusters")) ?? [] : null);
        if (rights.Error?.Problems is [var problem, ..])
            return $"The setting {entry.Path} is wrong: {problem.Message}";
        _roles.Add((group, rights.Value!.Highest));
        return null;
    }

    private string? Text(string key) => _section[key] is { Length: > 0 } value ? value : null;

    private static string? Unknown(IConfigurationSection section, string[] known) =>
        section.GetChildren().FirstOrDefault(child => !known.Contains(child.Key, StringComparer.OrdinalIgnoreCase)) is { } unknown
            ? $"The setting {unknown.Path} is unknown. Below {section.Path} there are: {string.Join(", ", known)}."
            : null;

    /// <summary>A JSON array, or words separated by commas or spaces. Null: none.</summary>
    private static string[]? List(IConfigurationSection section) =>
        section.GetChildren().Prepend(section).SelectMany(s => s.Value?.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries) ?? [])
            .ToArray() is { Length: > 0 } words ? words : null;
}
