using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.Health.Verification;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// Keeps real servers out of the table that pass their health check but do not answer for the VIP. It has a server self-tested when it
/// is new or returns, and when its clients' handshakes hang. In doubt a server gets clients. For one thread.
/// </summary>
/// <param name="barred">The servers that have failed. That outlasts a failed health check, a drain and a restart of the agent.</param>
internal sealed class ServerAdmission(IAdmissionHost host, ISet<string> barred)
{
    /// <summary>Each test takes a thread.</summary>
    private const int MostRunning = 8;

    private const int MostCompared = 2;

    /// <summary>When many servers return at once and their tests queue, each gets its clients after this time.</summary>
    private static readonly TimeSpan LongestQueueing = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan RetestInterval = TimeSpan.FromSeconds(3);

    private readonly Dictionary<string, Dictionary<IpvsDestinationKey, Candidate>> _services = new(StringComparer.Ordinal);
    private readonly HashSet<Candidate> _due = [];

    /// <summary>The servers that have had no clients since their drain.</summary>
    private readonly HashSet<string> _drained = new(StringComparer.Ordinal);
    private IReadOnlyList<ServerTraffic> _traffic = [];
    private int _running;

    private enum Standing
    {
        /// <summary>It gets clients: it has passed, or served under the previous agent. A failed test alone does not remove it.</summary>
        Trusted,

        /// <summary>It gets clients, because it could not be tested first.</summary>
        Untested,

        /// <summary>It gets no clients until its test has ended.</summary>
        Waiting,

        /// <summary>It has failed, and gets no clients until it passes.</summary>
        Barred,
    }

    /// <summary>Notes the drains, and forgets the services and servers that are no longer declared.</summary>
    public void Follow(DeclaredServices services)
    {
        var servers = services.All
            .SelectMany(one => one.Service.RealServers.Zip(one.Servers, (server, key) => (Place: one.PlaceOf(key), server.Drain))).ToList();
        _drained.UnionWith(servers.Where(server => server.Drain).Select(server => server.Place));
        _drained.IntersectWith(servers.Select(server => server.Place));
        barred.IntersectWith(servers.Select(server => server.Place));
        foreach (var (name, candidates) in _services.Where(service => services.Find(service.Key) is null).ToList())
        {
            _due.ExceptWith(candidates.Values);
            _services.Remove(name);
        }
    }

    public bool IsBarred(DeclaredService declared, IpvsDestinationKey server) =>
        _services.GetValueOrDefault(declared.Service.Name)?.GetValueOrDefault(server) is { Standing: Standing.Barred };

    /// <summary>Takes the servers that topology and checks would give clients, and returns those of them that must get none.</summary>
    /// <param name="wasInTable">The table had the service already, from a previous agent if this is its first review.</param>
    public HashSet<IpvsDestinationKey> Review(DeclaredService declared, IpvsServiceEntry offered, bool wasInTable, Instant now)
    {
        var isFirst = !_services.TryGetValue(declared.Service.Name, out var before);
        before ??= [];
        var weighted = offered.Destinations.Where(d => d.Weight > 0).Select(d => d.Key).ToHashSet();
        var candidates = new Dictionary<IpvsDestinationKey, Candidate>();
        foreach (var (server, key) in declared.Service.RealServers.Zip(declared.Servers))
        {
            if (!weighted.Contains(key) || candidates.ContainsKey(key))
                continue;
            if (before.GetValueOrDefault(key) is { } known && known.TakesSameWay(declared, server))
            {
                known.Follow(declared, server);
                before.Remove(key);
                candidates[key] = known;
            }
            else
            {
                candidates[key] = new Candidate(declared, server, key, FirstStanding(isFirst, wasInTable, before.ContainsKey(key)), now);
            }
        }

        _services[declared.Service.Name] = candidates;
        foreach (var gone in before.Values)
            Forget(gone);
        foreach (var added in candidates.Values.Where(one => one.IsNew))
            Welcome(added, now);
        KeepPoolFilled(candidates.Values);
        return [.. candidates.Values.Where(one => !one.GetsClients).Select(one => one.Key)];
    }

    /// <summary>This node has started or stopped the group, so it can test other servers than before.</summary>
    public void Retest(string group, Instant now)
    {
        foreach (var candidate in _services.Values.SelectMany(service => service.Values))
        {
            if (candidate.Declared.Group.Name == group && candidate.Standing != Standing.Trusted)
                Schedule(candidate, now);
        }
    }

    /// <summary>The owner's latest reading of its clients' connections.</summary>
    public void SeeTraffic(IReadOnlyList<ServerTraffic> traffic, Instant now)
    {
        _traffic = traffic;
        if (traffic.All(server => server.Completes))
            return;
        foreach (var candidate in _services.Values.SelectMany(service => service.Values))
        {
            if (!_due.Contains(candidate) && Shows(candidate, completes: false))
                Schedule(candidate, Instant.Max(now, candidate.TestedAt + RetestInterval));
        }
    }

    /// <summary>Starts the tests that are due, first for the servers that get no clients.</summary>
    public void Advance(Instant now)
    {
        var ready = _due.Where(one => !one.IsRunning && one.DueAt <= now);
        foreach (var withheld in ready.Where(one => !one.GetsClients).ToList())
        {
            if (withheld.Standing == Standing.Waiting && now >= withheld.OfferedAt + LongestQueueing)
                Admit(withheld, Standing.Untested);
            if (_running < MostRunning)
                StartOrSkip(withheld, now);
        }

        while (_running < MostRunning && ready.FirstOrDefault() is { } next)
            StartOrSkip(next, now);
    }

    private static Standing FirstStanding(bool isFirstReview, bool wasInTable, bool hasClients)
    {
        if (isFirstReview)
            return wasInTable ? Standing.Trusted : Standing.Untested;
        return hasClients ? Standing.Untested : Standing.Waiting;
    }

    private void Welcome(Candidate candidate, Instant now)
    {
        candidate.IsNew = false;
        var wasDrained = _drained.Remove(candidate.Place);
        if (barred.Contains(candidate.Place))
            candidate.Standing = Standing.Barred;
        if (candidate.Standing == Standing.Trusted)
            return;
        if (!host.CanTest(candidate.Declared, candidate.Server))
        {
            barred.Remove(candidate.Place);
            candidate.Standing = Standing.Untested;
            return;
        }

        // A drain is the time for reboots and changes, so the clients from before it prove nothing.
        if (candidate.Standing == Standing.Waiting && !wasDrained && HasJustServed(candidate))
            candidate.Standing = Standing.Untested;
        Schedule(candidate, now);
        if (candidate.Standing == Standing.Waiting)
            host.Withhold(candidate.Declared, candidate.Server, Withholding.AwaitsTest);
        else if (candidate.Standing == Standing.Barred)
            host.Withhold(candidate.Declared, candidate.Server, Withholding.FailedEarlier);
    }

    private void Forget(Candidate candidate)
    {
        _due.Remove(candidate);
        if (!candidate.GetsClients)
            host.Withhold(candidate.Declared, candidate.Server, reason: null);
    }

    /// <summary>
    /// A test must not prolong an outage, so no server waits for one while no other has clients. A server that has failed is the last
    /// resort only of a service without a fallback.
    /// </summary>
    private void KeepPoolFilled(IReadOnlyCollection<Candidate> candidates)
    {
        if (candidates.Any(one => one.GetsClients))
            return;
        var waiting = candidates.Where(one => one.Standing == Standing.Waiting).ToList();
        foreach (var candidate in waiting.Count > 0 ? waiting : candidates.Where(one => !one.Declared.HasFallback))
            Admit(candidate, Standing.Untested);
    }

    private void Schedule(Candidate candidate, Instant at)
    {
        candidate.DueAt = at;
        _due.Add(candidate);
    }

    private void StartOrSkip(Candidate candidate, Instant now)
    {
        if (host.CanTest(candidate.Declared, candidate.Server))
        {
            Start(candidate, now);
            return;
        }

        _due.Remove(candidate);
        if (!candidate.GetsClients)
            Admit(candidate, Standing.Untested);
    }

    private void Start(Candidate candidate, Instant now)
    {
        var alike = _services[candidate.Declared.Service.Name].Values
            .Where(other => other != candidate && other.Server.Forwarding == candidate.Server.Forwarding);
        var trustedFirst = alike.Where(other => other.Standing == Standing.Trusted).Union(alike);
        var others = trustedFirst.Where(other => host.CanTest(other.Declared, other.Server)).Take(MostCompared);
        candidate.IsRunning = true;
        candidate.TestedAt = now;
        _running++;
        var test = new AdmissionTest(candidate.Declared, candidate.Server, [.. others.Select(other => other.Server)]);
        host.Start(test, result => Finish(candidate, result));
    }

    private void Finish(Candidate candidate, ServerResult result)
    {
        _running--;
        candidate.IsRunning = false;
        if (!_due.Remove(candidate))
            return; // it has left meanwhile
        if (result.Outcome == ServerOutcome.Passes)
            Pass(candidate);
        else if (result.Outcome == ServerOutcome.Fails && MayBar(candidate))
            Bar(candidate, result);
        else if (candidate.Standing == Standing.Barred)
            Schedule(candidate, candidate.TestedAt + RetestInterval);
        else if (!candidate.GetsClients)
            Admit(candidate, Standing.Untested);
    }

    private void Pass(Candidate candidate)
    {
        var wasTrusted = candidate.Standing == Standing.Trusted;
        Admit(candidate, Standing.Trusted);
        if (wasTrusted)
            return;

        // The servers that failed while there was none to compare them with can be judged now.
        foreach (var other in _services[candidate.Declared.Service.Name].Values)
        {
            if (other.Standing == Standing.Untested && !_due.Contains(other))
                Schedule(other, candidate.TestedAt);
        }
    }

    /// <summary>The clients' own connections outweigh the test, which a firewall on the server may treat differently.</summary>
    private bool MayBar(Candidate candidate) => candidate.Standing switch
    {
        Standing.Trusted => Shows(candidate, completes: false),
        Standing.Untested => !Shows(candidate, completes: true),
        _ => true,
    };

    private bool Shows(Candidate candidate, bool completes) =>
        _traffic.Any(seen => seen.Completes == completes && candidate.Is(seen));

    private bool HasJustServed(Candidate candidate) => _traffic.Any(seen => seen.HasJustCompleted && candidate.Is(seen));

    private void Bar(Candidate candidate, ServerResult result)
    {
        barred.Add(candidate.Place);
        candidate.Standing = Standing.Barred;
        Schedule(candidate, candidate.TestedAt + RetestInterval);
        host.Withhold(candidate.Declared, candidate.Server, new Withholding(HasFailed: true, result.Finding));
    }

    private void Admit(Candidate candidate, Standing standing)
    {
        var hadClients = candidate.GetsClients;
        barred.Remove(candidate.Place);
        candidate.Standing = standing;
        if (!hadClients)
            host.Withhold(candidate.Declared, candidate.Server, reason: null);
    }

    /// <summary>A real server for as long as topology and checks would give it clients without a break.</summary>
    private sealed class Candidate(DeclaredService declared, RealServer server, IpvsDestinationKey key, Standing standing, Instant now)
    {
        public DeclaredService Declared { get; private set; } = declared;

        public RealServer Server { get; private set; } = server;

        public IpvsDestinationKey Key => key;

        public string Place => Declared.PlaceOf(key);

        public Instant OfferedAt => now;

        public Standing Standing { get; set; } = standing;

        public bool GetsClients => Standing is Standing.Trusted or Standing.Untested;

        public bool IsNew { get; set; } = true;

        public bool IsRunning { get; set; }

        public Instant DueAt { get; set; }

        public Instant TestedAt { get; set; } = Instant.Past;

        /// <summary>A result holds only for the same VIP and forwarding.</summary>
        public bool TakesSameWay(DeclaredService newer, RealServer its) =>
            newer.Key == Declared.Key && its.Forwarding == Server.Forwarding && its.Tunnel == Server.Tunnel;

        public void Follow(DeclaredService newer, RealServer its)
        {
            Declared = newer;
            Server = its;
        }

        public bool Is(ServerTraffic seen) =>
            seen.Server.Address.Equals(key.Address) && seen.Vip.Equals(Declared.Vip) && (key.Port == 0 || UsesPort(seen.Server.Port));

        /// <summary>Only NAT changes the port.</summary>
        private bool UsesPort(int port) => port == key.Port || (Server.Forwarding != ForwardingMethod.Masq && port == Declared.Key.Port);
    }
}
