using ClusterPortal.Shared.Topology;

namespace ClusterPortal.EndToEnd.Tests;

/// <summary>The distribution's Apache. The demo's machines share its configuration, and each has a PID file of its own.</summary>
internal sealed class DemoApache(string folder)
{
    public string ConfigurationFile => Path.Combine(folder, "apache2.conf");

    public CommandResource Resource => new()
    {
        Name = "apache",
        Start = WithPidFile($"/usr/sbin/apache2 -f {ConfigurationFile} -k start"),
        Stop = WithPidFile("/sbin/start-stop-daemon --stop --oknodo --retry 10 --pidfile $APACHE_PID_FILE"),
        Monitor = WithPidFile("/sbin/start-stop-daemon --status --pidfile $APACHE_PID_FILE"),
        MonitorIntervalMs = 1_000,
    };

    public static async Task<DemoApache> WriteAsync(string parent)
    {
        var folder = Directory.CreateDirectory(Path.Combine(parent, "apache")).FullName;
        var apache = new DemoApache(folder);
        await File.WriteAllTextAsync(apache.ConfigurationFile, $$"""
            LoadModule mpm_event_module /usr/lib/apache2/modules/mod_mpm_event.so
            LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so
            ServerName shop.example
            Listen 8081
            User www-data
            Group www-data
            PidFile ${APACHE_PID_FILE}
            DefaultRuntimeDir {{folder}}
            ErrorLog {{folder}}/error.log
            DocumentRoot {{folder}}

            """);
        return apache;
    }

    /// <returns>The number of its line.</returns>
    public async Task<int> AddTypoAsync(string line)
    {
        await File.AppendAllLinesAsync(ConfigurationFile, [line]);
        return (await File.ReadAllLinesAsync(ConfigurationFile)).Length;
    }

    /// <summary>A shell command for that node, which ends its Apache.</summary>
    public string EndCommand(string node) => $"kill \"$(cat {folder}/{node}.pid)\"";

    private string[] WithPidFile(string command) => ["/bin/sh", "-c", $"export APACHE_PID_FILE={folder}/$(uname -n).pid; exec {command}"];
}
