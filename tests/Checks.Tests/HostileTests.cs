using ClusterPortal.Checks.Tests.Servers;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Checks.Tests;

public sealed class HostileTests
{
    /// <summary>What each protocol's server says first, and could go on with for ever.</summary>
    private static readonly Dictionary<string, string> Beginnings = new(StringComparer.Ordinal)
    {
        ["http"] = "HTTP/1.1 200 OK\r\nContent-Length: 1000000000\r\n\r\n",
        ["https"] = "\x16\x03\x03\x40\x00\x02\x00\x3f\xfc\x03\x03",
        ["http_proxy"] = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n7fffffff\r\n",
        ["ftp"] = "220-welcome\r\n",
        ["smtp"] = "220-welcome\r\n",
        ["submission"] = "220 welcome\r\n250-STARTTLS\r\n",
        ["pop"] = "+OK ready\r\n",
        ["pops"] = "\x15\x03\x03\x00\x02\x01\x00",
        ["imap"] = "* OK ready\r\n",
        ["imaps"] = "\x16\x03\x03\x00\x00",
        ["nntp"] = "200 ready\r\n",
        ["ldap"] = "\x30\x84\x7f\xff\xff\xff\x02\x01\x01",
        ["ldaps"] = "\x16\x03\x01\xff\xff",
        ["mysql"] = "\x4a\x00\x00\x00\x0a5.5.5\x00",
        ["pgsql"] = "NR\x7f\xff\xff\xff\x00\x00\x00\x05",
        ["simpletcp"] = "hello\n",
        ["dns"] = "",
        ["radius"] = "",
        ["sip"] = "SIP/2.0 100 Trying\r\n\r\n",
    };

    /// <summary>What exceptions say that nobody expected.</summary>
    private static readonly string[] Surprises = ["Index", "Specified argument", "Object reference", "Arithmetic", "parameter", "Array"];

    [Theory]
    [InlineData(Behaviour.Silent)]
    [InlineData(Behaviour.Slow)]
    [InlineData(Behaviour.Half)]
    [InlineData(Behaviour.Whole)]
    [InlineData(Behaviour.Endless)]
    [InlineData(Behaviour.Gigabyte)]
    [InlineData(Behaviour.Garbage)]
    [InlineData(Behaviour.Echo)]
    [InlineData(Behaviour.Reset)]
    public async Task Whatever_a_server_does_its_check_ends_and_fails(Behaviour behaviour)
    {
        Assert.Equal(CheckServices.Names.Order(), Beginnings.Keys.Order());
        await Task.WhenAll(CheckServices.Names.Select(async service =>
        {
            await using var server = new HostileServer(behaviour, Beginnings[service]);
            await FailsInWordsAsync(service, server, timeoutMs: 1_000, service == "sip" && behaviour == Behaviour.Echo ? IpvsProtocol.Udp : IpvsProtocol.Tcp);
            // What the kernels of both sides hold comes on top of the megabyte that is read.
            Assert.True(server.Sent < 64 << 20, $"{service} read {server.Sent} bytes");
        }));
    }

    [Theory]
    [InlineData("http")]
    [InlineData("ftp")]
    [InlineData("smtp")]
    [InlineData("pop")]
    [InlineData("imap")]
    [InlineData("nntp")]
    [InlineData("ldap")]
    [InlineData("mysql")]
    [InlineData("pgsql")]
    [InlineData("sip")]
    public async Task Garbage_after_a_good_beginning_is_told_as_such(string service)
    {
        for (var seed = 0; seed < 30; seed++)
        {
            var random = new Random(seed);
            var beginning = Beginnings[service];
            var garbage = new byte[random.Next(300)];
            random.NextBytes(garbage);
            byte[] answer = [.. beginning[..random.Next(beginning.Length + 1)].Select(c => (byte)c), .. garbage];
            // Lengths that could be meant, so that more than the first field is read.
            if (service is "mysql" or "pgsql" or "ldap" && answer.Length > 8)
                (answer[0], answer[1], answer[2], answer[3], answer[4]) = service switch
                {
                    "mysql" => ((byte)(answer.Length - 4), (byte)0, (byte)0, (byte)0, (byte)10),
                    "pgsql" => ((byte)'R', (byte)0, (byte)0, (byte)0, (byte)(answer.Length - 1)),
                    _ => ((byte)0x30, (byte)Math.Min(127, answer.Length - 2), (byte)2, (byte)1, (byte)1),
                };
            if (service is "pgsql" && answer is [(byte)'R', ..])
                answer = [(byte)'N', .. answer]; // no TLS
            await using var server = new HostileServer(Behaviour.Whole, answer);
            await FailsInWordsAsync(service, server, timeoutMs: 60_000, IpvsProtocol.Tcp);
        }
    }

    private static async Task FailsInWordsAsync(string service, HostileServer server, int timeoutMs, IpvsProtocol protocol)
    {
        var check = new HealthCheck { Type = CheckType.Negotiate, Service = service, TimeoutMs = timeoutMs, Login = "probe", Password = "geheim", Secret = "geheim", Request = "SELECT", Receive = "what nobody says" };
        var outcome = await Attempts.RunAsync(check, server.EndPoint, protocol);
        Assert.False(outcome.Ok, $"{service}: {outcome.Detail}");
        Assert.NotEmpty(outcome.Detail.ToString());
        Assert.DoesNotContain(Surprises, s => outcome.Detail.ToString().Contains(s, StringComparison.OrdinalIgnoreCase));
    }
}
