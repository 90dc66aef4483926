using System.Text;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Checks.Tests;

public sealed class HttpResponseTests
{
    private static readonly CheckTarget Target = new(
        new VirtualService { Name = "www", Address = "192.0.2.1", Port = 80, Check = new() { Service = "http", Receive = "x" } },
        new RealServer { Address = "192.0.2.2" });

    [Fact]
    public void The_body_is_the_same_however_it_is_framed_and_split()
    {
        for (var seed = 0; seed < 600; seed++)
        {
            var random = new Random(seed);
            var (bytes, body) = Draw(random, seed % 3);
            using var response = new HttpResponse(Target);
            var isComplete = bytes.Chunk(random.Next(1, 200)).Any(piece => response.Add(piece));
            Assert.True(seed % 3 == 2 ? !isComplete && response.Add([]) : isComplete, $"seed {seed}");
            Assert.Equal((200, body), (response.Status, Encoding.ASCII.GetString(response.Body)));
        }
    }

    [Fact]
    public void A_truncated_response_fails_the_check_even_if_it_is_damaged_too()
    {
        for (var seed = 0; seed < 600; seed++)
        {
            var random = new Random(seed);
            var (bytes, _) = Draw(random, seed % 2);
            var cut = bytes[..random.Next(1, bytes.Length - 2)];
            cut[^1] = (byte)random.Next(128, 256);
            using var response = new HttpResponse(Target);
            Assert.Throws<CheckFailedException>(() => response.Add(cut) || response.Add([]));
        }
    }

    private static (byte[] Response, string Body) Draw(Random random, int framing)
    {
        var body = random.GetString("ab0\r\n", random.Next(1 << random.Next(13)));
        var chunks = body.Chunk(random.Next(1, 300)).Select(chunk => $"{chunk.Length:x};a=b\r\n{new string(chunk)}\r\n");
        var rest = framing switch
        {
            0 => $"content-length: {body.Length}\r\n\r\n{body}",
            1 => $"Transfer-Encoding: chunked\r\n\r\n{string.Concat(chunks)}0\r\n\r\n",
            _ => "\r\n" + body,
        };
        return (Encoding.ASCII.GetBytes("HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 200 OK\r\n" + rest), body);
    }
}
