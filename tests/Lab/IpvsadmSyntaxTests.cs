using System.Diagnostics;
using ClusterPortal.Agent.Host.Cli.Ipvsadm;
using ClusterPortal.Lab.Tests.Network;

namespace ClusterPortal.Lab.Tests;

/// <summary>The same commands go to Debian's ipvsadm on one host and to ours on another.</summary>
public sealed class IpvsadmSyntaxTests : IDisposable
{
    /// <summary>Commands in order, separated by semicolons. V is a virtual service and R a real server.</summary>
    private const string Script = """
        ;-Ln;-A V -p;-A V;-E V -s rr -p -M 255.255.255.0;-ln V;-E V -p120;--list --numeric;--edit-service V --persistent=7 --scheduler lc
        -a V R -m -w 3;-a V R -m;-e V -r 10.1.0.1:8080 -m -w +2 -x 9 -y 3;-a V -r 10.1.0.2:81;-d V -r 10.1.0.2:81;-d V -r 10.1.0.2;-Sn
        -Ln --thresholds;-Ln --stats -X;-L -n --rate --exact;-Lnc;-L --timeout;--set 10 20 30;-L --timeout;--set 1 2;--set 1 2 3 4;-Z;-Z V
        -A -u 10.0.0.1:domain -o -sed;-A -t 10.0.0.2:80 -o;-A -t 10.0.0.2;-A -t 10.0.0.2 -p;-A -t 10.0.0.3:80 -s none;-A -t 10.0.0.3:70000
        -A -f 7 -6 -p -M 64;-A -6 -f 8;-A -f 0;-A -f 9 -s sh -b sh-port,flag-3;-A -f 10 -b sh-port;-A -f 10 -b x;-a -f 9 R;-A -f=11
        -A -t [2001:db8::1]:80 -p 0;-A -t [2001:db8::1]:80;-a -t [2001:db8::1]:80 R;-A -t [2001:db8::2]
        -A -t 80;-A --sctp-service 10.0.0.9:9
        -a V -r 10.1.0.3 -i --tun-type gue;-a V -r 10.1.0.3 -i --tun-type gue --tun-port 6080 --tun-csum;-a V -r 10.1.0.4 --tun-type gre
        -a V -r 10.1.0.4 -i --tun-csum;-a V -r 10.1.0.7 -w 70000;-a V R -w 2147483648;-a V R -w -1
        -a V R -g -m;-a V;-A;-A V R;-D V -s rr;-C -n;-L -c V;-L --timeout --stats;-S V
        -nL;-q;-L -q;-L --nothing;-A -t;-L --numeric=1;-L -A;-L x;V;-D -t 10.9.9.9:1;-E -t 10.9.9.9:1;-a -t 10.9.9.9:1 R;-L -t 10.9.9.9:1
        -Z -t 10.9.9.9:1;-e V -r 10.9.9.9;--start-daemon x;--stop-daemon master;--start-daemon master --syncid 256
        --start-daemon backup --syncid 3 --mcast-ttl 2;--start-daemon backup;-L --daemon;--stop-daemon backup
        -Ln --tun-info;-Sn;-D V;-Sn;-C;-Ln
        """;

    private readonly LabNetwork _network = new(("d1", ["10.77.0.1/24"], []), ("d2", ["10.77.0.2/24"], []));

    [Fact]
    public void Output_errors_and_exit_codes_are_the_same()
    {
        var lines = Script.Replace("V", "-t 10.0.0.1:80", StringComparison.Ordinal)
            .Replace(" R", " -r 10.1.0.1:8080", StringComparison.Ordinal)
            .Split([';', '\n']);
        // One shell for all of them, because starting a process from here is slow in the lab.
        var shell = string.Concat(lines.Select(line => $"ipvsadm {line} 2>&1; echo \"=$?\"; echo @\n"));
        var original = _network["d1"].Run("sh", "-fc", shell).Split("@\n");
        var differences =
            lines.Select((line, i) => (line, Expected: original[i], Actual: Ours(line.Split(' ', StringSplitOptions.RemoveEmptyEntries))))
            .Where(result => result.Expected != result.Actual).ToList();
        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    [Fact]
    public void Restore_adds_to_the_table_and_goes_on_after_a_bad_line()
    {
        string[] inputs =
            ["-A -f 1 -s rr", "-A -f 1\n\nipvsadm -A -f 2\r\n-a -f 3 -r 10.1.0.1\n-A -f 4 --nothing\n-A -f 5 -p", "-A -f 6\n-A -f 1\n"];
        foreach (var rules in inputs)
            Assert.Equal(Original(["-R"], rules), Ours(["-R"], rules));
        Assert.Equal(Original(["-Sn"]), Ours(["-Sn"]));

        // Here ipvsadm gives up.
        Assert.Equal(Original(["-R"], "-A -f 0\n-A -f 7\n"), Ours(["-R"], "-A -f 0\n-A -f 7\n"));
        Assert.Equal("=0\n", Ours(["-D", "-f", "7"]));
    }

    [Fact]
    [Trait("Suite", "extended")]
    public void The_program_takes_the_syntax_after_ipvs_and_through_a_link()
    {
        var agent = AgentProgram.Released ?? Path.Combine(AppContext.BaseDirectory, "clusterportal-agent");
        var folder = Directory.CreateTempSubdirectory("cplab-");
        try
        {
            var link = File.CreateSymbolicLink(Path.Combine(folder.FullName, "ipvsadm"), agent).FullName;
            Assert.Equal(Original(["-A", "-f", "1", "-p"]), Run("d2", agent, ["ipvs", "-A", "-f", "1", "-p"]));
            Assert.Equal(Original(["-R"], "-A -f 2\n-A -f 1\n"), Run("d2", link, ["-R"], "-A -f 2\n-A -f 1\n"));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    public void Dispose() => _network.Dispose();

    private string Original(string[] words, string input = "") => Run("d1", "ipvsadm", words, input);

    // In this process: a start of the program for each command would take minutes in the lab.
    private string Ours(string[] words, string input = "")
    {
        using StringWriter output = new(), errors = new();
        using var reader = new StringReader(input);
        var host = _network["d2"];
        var code = host.Do(() => new IpvsadmProgram("ipvsadm", host.Kernel.Ipvs, reader, output, errors).Run(words));
        return $"{output}{errors}={code}\n";
    }

    private string Run(string host, string program, string[] words, string input = "")
    {
        using var process = Process.Start(new ProcessStartInfo("ip", ["netns", "exec", _network[host].Namespace, program, .. words])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["DOTNET_TieredCompilation"] = "1" },
        })!;
        process.StandardInput.Write(input);
        process.StandardInput.Close();
        var (output, errors) = (process.StandardOutput.ReadToEnd(), process.StandardError.ReadToEnd());
        process.WaitForExit();
        return $"{output}{errors}={process.ExitCode}\n";
    }
}
