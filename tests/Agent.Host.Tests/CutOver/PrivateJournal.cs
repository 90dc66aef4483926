using System.Diagnostics;

namespace ClusterPortal.Agent.Host.Tests.CutOver;

/// <summary>A systemd-journald of the test's own. Only the programs that are started through <see cref="Enter"/> see it.</summary>
internal sealed class PrivateJournal : IDisposable
{
    private readonly Process _daemon;

    public PrivateJournal(string folder)
    {
        foreach (var name in (string[])["dev", "systemd", "log"])
            Directory.CreateDirectory(Path.Combine(folder, name));
        Enter = Path.Combine(folder, "enter");
        // syslog(3) knows only /dev/log, so /dev is replaced by a folder with that and the usual devices.
        ExecutableFile.Write(Enter, $$"""
            #!/bin/sh -e
            [ "$1" = inside ] || exec unshare --mount "$0" inside "$@"
            shift
            mount -t tmpfs tmpfs {{folder}}/dev
            cp -a /dev/null /dev/zero /dev/random /dev/urandom /dev/fd /dev/stdin /dev/stdout /dev/stderr {{folder}}/dev
            ln -s /run/systemd/journal/dev-log {{folder}}/dev/log
            mount --bind {{folder}}/dev /dev
            mkdir -p /run/systemd /run/log
            mount --bind {{folder}}/systemd /run/systemd
            mount --bind {{folder}}/log /run/log
            mount -t tmpfs tmpfs /var/log
            exec "$@"

            """);
        _daemon = Process.Start("unshare", ["--net", Enter, "/lib/systemd/systemd-journald"]);
        Wait.Until(() => Has("Journal started"), "journald runs");
    }

    /// <value>A program that runs its arguments with this journal.</value>
    public string Enter { get; }

    public bool Has(string text) => Count(text) > 0;

    public int Count(string text) => Tool.Run(Enter, "journalctl", "--quiet", "--output=cat").Split(text).Length - 1;

    /// <summary>As the rotations of some months would.</summary>
    public void Erase() => Tool.Run(Enter, "journalctl", "--quiet", "--rotate", "--vacuum-size=1");

    public void Dispose()
    {
        _daemon.Kill();
        _daemon.WaitForExit();
        _daemon.Dispose();
    }
}
