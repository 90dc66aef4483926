using System.Text;
using ClusterPortal.Agent.Host.Inspection.CutOver;
using ClusterPortal.Shared.CutOver;

namespace ClusterPortal.Agent.Host.Tests.CutOver;

public sealed class PredecessorFilesTests : IDisposable
{
    private readonly TemporaryFolder _root = new();

    [Fact]
    public void Includes_are_followed_once_and_nothing_else_is_read()
    {
        Write("/srv/lb.conf", "include conf.d/*.conf\n# include /etc/secret\n@lb1 includer /etc/{a,b}.inc\n");
        Write("/srv/conf.d/web.conf", "  include ../lb.conf\r\ninclude \"/etc/missing/[0-9].conf\"\n");
        foreach (var path in (string[])["/srv/conf.d/web.conf.bak", "/etc/secret", "/etc/a.inc",
            "/etc/c.inc", "/etc/keepalived/keepalived.conf"])
            Write(path, "x");
        Assert.Equal(["/etc/a.inc", "/srv/conf.d/web.conf", "/srv/lb.conf"],
            Collect("keepalived", "/usr/sbin/keepalived", "--use-file=/srv/lb.conf").Keys.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Heartbeat_brings_the_director_file_that_it_names_and_keeps_its_key()
    {
        Write("/etc/ha.d/haresources", "lb1 192.0.2.1 ldirectord::www.cf\n");
        Write("/etc/ha.d/conf/www.cf", "virtual=192.0.2.1:80\n");
        Write("/etc/ha.d/authkeys", "auth 1\n1 sha1 my secret\n2 crc\n");
        var files = Collect("heartbeat");
        Assert.Equal("virtual=192.0.2.1:80\n", files["/etc/ha.d/conf/www.cf"]);
        Assert.Equal("auth 1\n1 sha1 not-collected\n2 crc\n", files["/etc/ha.d/authkeys"]);
    }

    [Fact]
    public void Too_much_is_refused()
    {
        Write("/etc/keepalived/keepalived.conf", new string('#', 5 * 1024 * 1024));
        Assert.Throws<CutOverException>(() => Collect("keepalived"));
        Write("/etc/keepalived/keepalived.conf", "include " + string.Concat(Enumerable.Repeat("{a,b}", 40)));
        Assert.Throws<CutOverException>(() => Collect("keepalived"));
    }

    public void Dispose() => _root.Dispose();

    private void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_root[path[1..]])!);
        File.WriteAllText(_root[path[1..]], text);
    }

    private Dictionary<string, string> Collect(string program, params string[] command) => new PredecessorFiles(_root[""].TrimEnd('/'))
        .Collect([new Predecessor(program, Unit: null, Enabled: false, command, "/")])
        .ToDictionary(file => file.Name, file => Encoding.UTF8.GetString(file.Content), StringComparer.Ordinal);
}
