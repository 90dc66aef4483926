using ClusterPortal.Agent.Host.Health.Checks.Protocols;

namespace ClusterPortal.Agent.Host.Health.Checks;

/// <summary>
/// ldirectord's maintenancedir: a file that is named like a real server takes it out. Names are <c>address:port</c>, <c>address</c> and, where the server was given a name,
/// <c>name:port</c> and <c>name</c>.
/// </summary>
internal static class MaintenanceMarker
{
    /// <summary>The file's path; null: the server is not under maintenance.</summary>
    public static string? Find(CheckTarget target)
    {
        if (target.Check.MaintenanceFolder is not { } folder)
            return null;
        var port = target.Name[target.Name.LastIndexOf(':')..];
        var address = target.Name[..^port.Length];
        string[] names = target.Alias is { } alias ? [target.Name, address, alias + port, alias] : [target.Name, address];
        return names.Select(n => Path.Combine(folder, n)).FirstOrDefault(File.Exists);
    }
}
