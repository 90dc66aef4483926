using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Health.Conditions;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

public sealed class StandaloneTests
{
    [Fact]
    public void A_join_secret_survives_line_breaks_and_any_other_damage_is_refused()
    {
        var (secret, random) = (JoinSecret.ForNew(new ClusterTopology { Name = "web" }), new Random(1));
        var text = secret.Write().TrimEnd();

        Assert.Equal(secret.Revision, JoinSecret.Parse(string.Join("\r\n ", text.Chunk(70).Select(line => new string(line)))).Revision);
        foreach (var at in Enumerable.Range(0, 100).Select(_ => random.Next(text.Length)))
        {
            Assert.Throws<AgentException>(() => JoinSecret.Parse(text[..at]));
            Assert.DoesNotContain(text[30..50], Assert.Throws<AgentException>(() => JoinSecret.Parse(text.Remove(at, 1))).Message);
        }
    }

    [Fact]
    public void A_change_that_comes_second_is_a_conflict()
    {
        var held = JoinSecret.ForNew(new ClusterTopology { Name = "web" }).Revision;
        var refusal = new RelayAnswer(new CommandResult(Ok: false, "another change came first."));
        var members = new Members((nodes, _) => nodes.ToDictionary(node => node, _ => refusal, StringComparer.Ordinal));

        var failure = Assert.Throws<AgentException>(() => members.Store(held, [new("a", held, Report: null!)], decided: () => { }));

        Assert.Equal(ExitCodes.Conflict, failure.ExitCode);
    }

    [Fact]
    public void The_sides_of_a_split_never_have_equal_or_adjacent_revision_numbers()
    {
        for (var seed = 0; seed < 1_000; seed++)
        {
            var random = new Random(seed);
            var (nodes, common) = (random.Next(2, 9), random.NextInt64(1, 100));
            var (left, right, other) = (common + random.Next(2), common, random.Next(1, nodes));
            for (var edit = 0; edit < 5; edit++)
            {
                if (random.Next(2) == 0)
                    left = MemberEdit.NumberApart(left, 0, nodes);
                else
                    right = MemberEdit.NumberApart(right, other, nodes);
                Assert.True(Math.Abs(left - right) >= 2, $"seed {seed}: {left} and {right}");
            }
        }
    }

    [Fact]
    public void A_hung_server_passes_a_tcp_condition_but_fails_an_http_one()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        using var kernel = new MemoryKernel(TimeProvider.System);
        server.Start();
        var open = new TcpCondition { Name = "port", Port = ((IPEndPoint)server.LocalEndpoint).Port, TimeoutMs = 60_000 };

        Assert.True(Passes(open));
        Assert.False(Passes(new HttpCondition { Name = "page", Port = open.Port, TimeoutMs = 200 }));
        Assert.False(Passes(open with { Address = "127.0.0.2" }));

        bool Passes(NodeCondition condition) => new ConditionProbe(condition, kernel).Read(CancellationToken.None).Passes;
    }
}
