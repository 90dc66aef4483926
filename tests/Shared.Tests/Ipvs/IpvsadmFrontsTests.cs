using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Formats.Ipvsadm;

namespace ClusterPortal.Shared.Tests.Ipvs;

/// <summary>The two fronts of the parser agree. The lab compares the exact one with ipvsadm itself.</summary>
public sealed class IpvsadmFrontsTests
{
    private const string Service = "-t 192.0.2.1:80";

    [Theory]
    [InlineData($"-A {Service} -s sh -b sh-port -p 60 -M 255.255.255.0")]
    [InlineData("-A -f=7 -6 -p")]
    [InlineData($"-a {Service} -r 10.0.0.1:8080 -m -w 3 -x 9 -y 2")]
    [InlineData($"-e {Service} -r 10.0.0.1:8080 -i --tun-type gue --tun-port 6080 --tun-csum")]
    [InlineData($"-d {Service} -r 10.0.0.1:8080")]
    [InlineData($"-d {Service} -r 10.0.0.1")]
    [InlineData("-L --daemon --syncid 3")]
    [InlineData("-S -n --sort")]
    [InlineData("--start-daemon backup --mcast-group 224.0.0.9 --mcast-ttl 2")]
    [InlineData("--set 10 0 30")]
    public void A_line_means_the_same_in_both(string line)
    {
        var (explained, errors) = IpvsadmArguments.Read(line.Split(' '), _ => null, _ => null);
        Assert.Empty(errors);
        Assert.Equal(Exact(line) with { Options = explained!.Options }, explained);
    }

    [Theory]
    [InlineData($"-a {Service}", "You need to supply the 'real-server' option", "The real server is missing")]
    [InlineData($"-D {Service} -s rr", "Illegal 'scheduler' option", "--scheduler cannot be combined with --delete-service")]
    [InlineData($"-a {Service} -r 10.0.0.1 -g -m", "multiple 'forwarding-method'", "--gatewaying and --masquerading exclude")]
    [InlineData($"-a {Service} -r 10.0.0.1 -i --tun-type gue", "You need to supply the 'tun-port' option", "gue needs --tun-port")]
    [InlineData($"-A {Service} -o", "One-Packet Scheduling", "One-Packet Scheduling")]
    [InlineData("-A -f 0", "invalid fwmark value `0'", "--fwmark-service is a number from 1")]
    [InlineData("-L -q", "-q: unknown option", "-q is not an ipvsadm option")]
    public void Each_words_a_fault_in_its_own_way(string line, string exact, string explained)
    {
        Assert.StartsWith(exact, Assert.Throws<IpvsadmException>(() => Exact(line)).Message);
        Assert.StartsWith(explained, Assert.Single(IpvsadmArguments.Read(line.Split(' '), _ => null, _ => null).Errors));
    }

    [Fact]
    public void A_NAT_server_is_deleted_by_its_own_port()
    {
        var (table, errors) = IpvsadmRestore.Read(
            $"-A {Service}\n-a {Service} -r 10.0.0.1:80 -m\n-a {Service} -r 10.0.0.1:8080 -m\n-d {Service} -r 10.0.0.1:8080\n");
        Assert.Empty(errors);
        Assert.Equal(80, table.Services.Single().Destinations.Single().Key.Port);
    }

    private static IpvsadmCommand Exact(string line) => IpvsadmLine.Parse("ipvsadm", line.Split(' '), _ => null, _ => null);
}
