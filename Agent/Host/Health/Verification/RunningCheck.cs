using System.Security.Cryptography;
using System.Text.Json;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>A client check on this node. It is a health check whose server is the VIP, and has one attempt under way at most.</summary>
internal sealed class RunningCheck
{
    private const int MostDoublings = 7;

    /// <summary>Longer than the window in which fail2ban counts rejections by default.</summary>
    private static readonly TimeSpan FirstRest = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan Rare = TimeSpan.FromMilliseconds(DefaultClientChecks.IntervalMs);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromSeconds(3);

    /// <summary>Less than a round, so that the next round notices.</summary>
    private static readonly TimeSpan LeastPatience = TimeSpan.FromMilliseconds(900);

    /// <summary>After a doubt could not be tested. Attempts without a pause would hold back the group's other verdicts.</summary>
    private static readonly TimeSpan DoubtRest = TimeSpan.FromSeconds(30);

    private readonly TimeSpan _interval;
    private readonly bool _isDeclared;
    private Instant? _began;
    private TimeSpan _took;
    private (Instant Until, int Doublings) _rest = (Instant.Past, 0);
    private bool _hasWarned;

    public RunningCheck(ClientCheck check, bool isDeclared, ClusterTopology topology, string node)
    {
        var hash = SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(check.Check, ContractJson.Default.HealthCheck));
        (Service, _interval, _isDeclared) = (check.Service?.Name, check.Interval, isDeclared);
        var roles = topology.Nodes.FirstOrDefault(one => one.Name == node)?.Roles ?? [];
        var balanced = check.BalancedBy(topology);

        // IPVS also balances the connections that its own host opens, and a standby director keeps its table.
        var hasTable = balanced.Count > 0 && roles.Contains(NodeRole.Director);
        Target = TargetOf(check, topology);
        Record = new($"{check.Address} check {Service} {Target.Protocol} {check.Port} {Convert.ToHexString(hash, 0, 4)}",
            ClientTest.Check);
        if (hasTable)
            Obstacle = $"its own IPVS table would take the connection";
        else if (roles.Contains(NodeRole.RealServer)
            && balanced.Any(s => s.RealServers.Any(r => r.Forwarding == ForwardingMethod.Masq)))
            Obstacle = $"behind NAT, the replies to a real server bypass the director";
    }

    public RunningCheck(OwnerDoubt doubt, ClusterTopology topology)
    {
        Doubt = doubt;
        Service = doubt.Check.Service?.Name;
        _interval = doubt.Check.Interval;
        Target = TargetOf(doubt.Check, topology);
        Record = new(doubt.Key, ClientTest.Check);
    }

    public CheckTarget Target { get; private set; }

    /// <value>The check runs only while this lasts, and with its test. Null: it always runs.</value>
    public OwnerDoubt? Doubt { get; }

    /// <value>When a new check should try the doubt that this one could not test.</value>
    public Instant ReplacedAt { get; private set; } = Instant.Never;

    /// <value>Null: it is the group's.</value>
    public string? Service { get; }

    public TestRecord Record { get; }

    /// <value>Why this node's connection would not take a client's way; null: it would.</value>
    public Sentence? Obstacle { get; private set; }

    /// <value>The rare check that runs at once when this frequent one misses or recovers. Only that one is reported.</value>
    public RunningCheck? Wakes { get; set; }

    /// <summary>A slow page may take the whole timeout. A connection may not, because that would delay the alarm for a firewall.</summary>
    public static CheckTarget TargetOf(ClientCheck client, ClusterTopology topology)
    {
        var connectMs = Math.Min(client.Check.TimeoutMs, Math.Max(1_800, topology.Timing.DeadtimeMs));
        var check = client.Check.Type is CheckType.Connect or CheckType.Ping ? client.Check with { TimeoutMs = connectMs } : client.Check;
        var service = client.Service ?? new() { Name = client.Group.Name, Address = client.Address, Port = client.Port };
        return new(service, new() { Address = client.Address, Port = client.Port, Check = check })
        {
            ConnectTimeoutMs = connectMs,
        };
    }

    /// <summary>The same request, sent to a node's own address.</summary>
    public static CheckTarget TargetAt(string address, ClientCheck client, ClusterTopology topology)
    {
        var host = client.Check.VirtualHost ?? (client.Address.Contains(':', StringComparison.Ordinal) ? null : client.Address);
        return TargetOf(client with { Check = client.Check with { Address = address, VirtualHost = host } }, topology);
    }

    /// <summary>An unchanged check of the previous revision goes on in this one's place, with its history and its attempt.</summary>
    public RunningCheck Or(List<RunningCheck> earlier)
    {
        if (earlier.Find(old => old.Record.Key == Record.Key && old._isDeclared == _isDeclared) is not { } same)
            return this;
        (same.Target, same.Obstacle, same.Wakes) = (Target, Obstacle, null);
        return same;
    }

    /// <summary>True: the caller starts an attempt, and passes its outcome to <see cref="Finish"/>.</summary>
    public bool TakeTurn(Instant now, TimeSpan grace)
    {
        if (_began is { } began)
        {
            if (now - began >= LeastPatience + (2 * _took))
                Warn(began, now);
            if (Doubt is null && now - began >= (2 * LeastPatience) + (2 * _took)) // the test of a doubt may yet blame the servers
                Record.Overdue(now, grace);
            return false;
        }

        var isResting = now < _rest.Until;
        var interval = isResting && _interval < Rare ? Rare : _interval;
        if ((isResting && Wakes is not null) || !Record.IsDue(now, interval, interval < LongestRetry ? interval : LongestRetry, grace))
            return false;
        _began = now;
        return true;
    }

    public void Finish(CheckOutcome outcome, Instant now, TimeSpan grace)
    {
        var began = _began!.Value;
        _began = null;
        if (!outcome.Counts)
        {
            Record.Suspend(ObservationState.Unable, outcome.Detail);
            if (Doubt is null)
                return;
            Obstacle = outcome.Detail;
            ReplacedAt = now + DoubtRest;
            return;
        }

        var result = outcome.Ok ? new TestResult(null, Shows: Shown(outcome)) : Miss(outcome);
        Record.Note(began, now, result with { Certificate = outcome.Certificate }, grace);
        if (outcome.Ok && _hasWarned && Wakes is { Record.IsMissing: true })
            Wakes.Record.Wake(now);
        if (outcome.Ok)
            (_took, _hasWarned) = (outcome.Took, false);
        else
            Warn(began, now);

        // A rate limit shows as an error or as an outage, and would return as soon as the test did.
        if (now >= _rest.Until && (outcome is { Ok: false, Failure: TestFailure.Error } or { HttpStatus: 429 }
            || Record.State == ObservationState.Failed))
        {
            var doublings = now < _rest.Until + FirstRest ? Math.Min(_rest.Doublings + 1, MostDoublings) : 0;
            _rest = (now + (FirstRest * (1 << doublings)), doublings);
        }
    }

    public void EndRest() => _rest = (Instant.Past, 0);

    private static TestResult Miss(CheckOutcome outcome) => new(outcome.Failure, outcome.Detail) { IsRejected = outcome.IsRejected };

    private void Warn(Instant began, Instant now)
    {
        if (!_hasWarned && Wakes is { Record: { IsMissing: false } rare })
        {
            rare.Suspect(began);
            rare.Wake(now);
        }

        _hasWarned = true;
    }

    private ServedEvidence Shown(CheckOutcome outcome) => Target switch
    {
        { Check.Type: CheckType.Ping } or { Check.Type: CheckType.Connect, Protocol: IpvsProtocol.Udp } => ServedEvidence.Ping,
        _ when Target.Check.Type == CheckType.Connect || outcome.HttpStatus >= 400 => ServedEvidence.Port,
        _ => _isDeclared || CheckServices.SpeaksOtherThanHttp(Target.Check) ? ServedEvidence.Check : ServedEvidence.HealthPath,
    };
}
