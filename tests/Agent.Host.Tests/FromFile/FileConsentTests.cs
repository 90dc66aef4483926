using ClusterPortal.Agent.Host.Cli.FromFile;
using ClusterPortal.Agent.Host.State;

namespace ClusterPortal.Agent.Host.Tests.FromFile;

/// <summary>Versions of a file reach three nodes late, in any order or not at all, and nodes lose their volumes.</summary>
public sealed class FileConsentTests
{
    [Fact]
    public void The_cluster_never_returns_to_a_version_that_it_has_left_unless_every_node_has_that()
    {
        for (var seed = 0; seed < 2_000; seed++)
        {
            var random = new Random(seed);
            var cluster = new Model();
            for (var step = 0; step < 40; step++)
                cluster.Disturb(random);

            cluster.GiveAll("last");
            Assert.True(cluster.InForce == "last", $"seed {seed}: the file that every node has is not applied");
            Assert.True(cluster.Undone is null, $"seed {seed}: {cluster.Undone}");
        }
    }

    private sealed class Model
    {
        private readonly FileRecord[] _nodes = [.. Enumerable.Repeat(FileRecord.OfFirst("0").After(FileOutcome.Applied), 3)];
        private readonly HashSet<string> _left = [];
        private int _newest;

        public string InForce { get; private set; } = "0";

        public string? Undone { get; private set; }

        public void Disturb(Random random)
        {
            var node = random.Next(_nodes.Length);
            var version = $"{random.Next(_newest + 1)}";
            switch (random.Next(8))
            {
                case 0:
                    _nodes[node] = _nodes[node] with { Present = $"{++_newest}" };
                    break;
                case 1 or 2:
                    _nodes[node] = _nodes[node] with { Present = version };
                    break;
                case 3:
                    // What no node remembers any more is new to them.
                    _nodes[node] = FileRecord.OfFirst(version);
                    _left.RemoveWhere(old => !_nodes.Any(record => record.HasRun(old)));
                    break;
                default:
                    Look(node);
                    break;
            }
        }

        public void GiveAll(string version)
        {
            for (var node = 0; node < _nodes.Length; node++)
            {
                _nodes[node] = _nodes[node] with { Present = version };
                Look(node);
            }
        }

        private void Look(int node)
        {
            var own = _nodes[node];
            var others = _nodes.Index().Where(other => other.Index != node)
                .ToDictionary(other => $"{other.Index}", FileRecord? (other) => other.Item, StringComparer.Ordinal);
            if (own.Present != InForce)
            {
                if (!own.IsPending || new FileConsent(own, others, InForce).Objection() is not null)
                    return;
                if (_left.Contains(own.Present) && _nodes.Any(record => record.Present != own.Present))
                    Undone = $"node {node} has replaced {InForce} by {own.Present}";
                if (_nodes.Any(record => record.HasRun(InForce)))
                    _left.Add(InForce);
                InForce = own.Present;
            }

            _nodes[node] = own.After(FileOutcome.Applied);
        }
    }
}
