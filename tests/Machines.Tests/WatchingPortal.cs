using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using static ClusterPortal.Machines.Tests.PackagedPair;

namespace ClusterPortal.Machines.Tests;

/// <summary>The packaged portal on the third guest, and its command line. It watches the first two.</summary>
internal sealed class WatchingPortal(MachineLab lab)
{
    private const int Guest = 3;
    private const string Address = "https://10.77.2.3:5443";
    private const string TokenFile = "/var/lib/clusterportal/token";

    public void Install()
    {
        lab.Copy(Guest, "/root", Package("clusterportal-server_*_amd64.deb"), Package("clusterportal_*_amd64.deb"));
        lab.Run(Guest, $"""
            mkdir /etc/systemd/system/clusterportal-server.service.d
            printf '[Service]\nEnvironment=Bootstrap__TokenFile={TokenFile}\n' >/etc/systemd/system/clusterportal-server.service.d/lab.conf
            apt-get install -y /root/clusterportal*.deb
            fingerprint=$(clusterportal-server admin-link 2>&1 | grep -o 'sha256//[^ ]*=')
            clusterportal login {Address} --token-file {TokenFile} --fingerprint "$fingerprint"
            """);
    }

    /// <summary>The line that a user pastes on each machine.</summary>
    public string CreateWatchCommand() =>
        lab.Run(Guest, "clusterportal create watch-command lab --machines 2 --secret-file lab.sh >/dev/null; cat lab.sh");

    public string Ask(string arguments) => lab.Run(Guest, $"clusterportal {arguments}");

    public IReadOnlyList<Incident> Incidents() => Get<IncidentPage>("incidents").Incidents;

    /// <summary>The kinds of all alerts that have ever been opened.</summary>
    public List<string> OpenedAlerts()
    {
        var events = Ask($"events --kind {EventKind.AlertOpened} --limit 1000 -o json");
        return [.. JsonSerializer.Deserialize<List<ClusterEvent>>(events, JsonSerializerOptions.Web)!.Select(one => one.Data["reason"])];
    }

    public ClusterStatus Status() => Get<ClusterStatus>("status");

    private T Get<T>(string path)
    {
        var json = lab.Run(Guest, $"curl -sSfk -H \"Authorization: Bearer $(cat {TokenFile})\" {Address}/api/v1/clusters/lab/{path}");
        return JsonSerializer.Deserialize<T>(json, JsonSerializerOptions.Web)!;
    }
}
