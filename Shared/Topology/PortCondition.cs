namespace ClusterPortal.Shared.Topology;

/// <summary>A short form of a <see cref="CheckCondition"/>.</summary>
public abstract record PortCondition : NodeCondition
{
    /// <value>127.0.0.1 by default.</value>
    public string Address { get; set; } = "127.0.0.1";

    /// <value>80 by default.</value>
    public int Port { get; set; } = 80;

    public virtual HealthCheck AsCheck() => new() { Type = CheckType.Connect, TimeoutMs = (int)Timeout.TotalMilliseconds };
}

/// <summary>Passes while the port accepts a connection. The kernel also does that for a hung process.</summary>
public sealed record TcpCondition : PortCondition;

/// <summary>Passes while a GET request is answered with an accepted status.</summary>
public sealed record HttpCondition : PortCondition
{
    /// <value>/ by default.</value>
    public string Request { get; set; } = "/";

    /// <value>200-299 unless set.</value>
    public string? Statuses { get; init; }

    /// <value>The certificate is not verified.</value>
    public bool Tls { get; init; }

    public override HealthCheck AsCheck() =>
        base.AsCheck() with { Type = CheckType.Negotiate, Service = Tls ? "https" : "http", Request = Request, Statuses = Statuses };
}
