using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace ClusterPortal.Server.Data.Migrations;

/// <summary>
/// Reports that replicas share stay out of the write-ahead log. A crash or a failover empties both tables, and the replicas fill them
/// again. Only <see cref="RosterStore"/> uses <c>rosters</c>, so it is no part of the model.
/// </summary>
[DbContext(typeof(PortalDb))]
[Migration("20261226050000_Rosters")]
public sealed class Rosters : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql(
        """
        ALTER TABLE shared_reports SET UNLOGGED;
        CREATE UNLOGGED TABLE rosters (
          replica uuid PRIMARY KEY,
          turn integer NOT NULL DEFAULT 0,
          at timestamptz NOT NULL DEFAULT now(),
          agents bytea NOT NULL DEFAULT '',
          watched uuid[] NOT NULL DEFAULT '{}');
        ALTER TABLE rosters ALTER agents SET STORAGE EXTERNAL;
        """);

    protected override void Down(MigrationBuilder migrationBuilder) =>
        migrationBuilder.Sql("DROP TABLE rosters; ALTER TABLE shared_reports SET LOGGED;");
}
