using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace ClusterPortal.Server.Data.Migrations;

/// <summary>
/// Lists the revocations from before 0.4.0, when a revoked node stayed in service, for <see cref="RevokedAgents"/>. 0.4.0 began to measure
/// availability, so its oldest span dates that upgrade; where spans have expired, more nodes are spared.
/// The table is no part of the model.
/// </summary>
[DbContext(typeof(PortalDb))]
[Migration("20261230170000_SparedAgents")]
public sealed class SparedAgents : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql(
        """
        CREATE TABLE spared_agents (id uuid PRIMARY KEY, revoked_at timestamptz NOT NULL);
        INSERT INTO spared_agents SELECT id, revoked_at FROM agents
          WHERE revoked_at < (SELECT coalesce(min(started_at), 'infinity') FROM availability_spans);
        """);

    protected override void Down(MigrationBuilder migrationBuilder) => migrationBuilder.Sql("DROP TABLE spared_agents;");
}
