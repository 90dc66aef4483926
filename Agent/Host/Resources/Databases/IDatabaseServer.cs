using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>What the cluster must know of a database, and its OCF agent does not tell. Calls wait on the calling thread.</summary>
internal interface IDatabaseServer
{
    /// <summary>Null: the cluster has only the OCF agent's exit codes and scores.</summary>
    static IDatabaseServer? Of(OcfResource clone) => clone.Type switch
    {
        "pgsqlms" when new PostgresServer(clone) is { Files.Version: null or >= 12 } server => server,
        "redis" => new RedisServer(clone),
        _ => null,
    };

    /// <summary>Null: the server does not answer.</summary>
    CopyReading? Read();

    /// <summary>For a promotion, which one slow answer must not fail.</summary>
    CopyReading? ReadPatiently() => Enumerable.Range(0, 5).Select(_ => Read()).FirstOrDefault(reading => reading is not null);

    /// <summary>The OCF agent's own attributes that must agree with the cluster's choice of a primary.</summary>
    IEnumerable<AttributeValue> Endorse(string node) => [];
}

/// <summary>What a copy that does not run has on its disk, or why that is unknown.</summary>
internal sealed record Inspection(CopyReading? Reading, Sentence? Failure = null);
