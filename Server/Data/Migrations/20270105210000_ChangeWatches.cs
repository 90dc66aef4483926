using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace ClusterPortal.Server.Data.Migrations;

/// <summary>Adds the table of <see cref="ChangeWatchStore"/>, which is no part of the model.</summary>
[DbContext(typeof(PortalDb))]
[Migration("20270105210000_ChangeWatches")]
public sealed class ChangeWatches : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql(
        """
        CREATE TABLE change_watches (
          cluster_id uuid, revision bigint, author text NOT NULL, status text NOT NULL, plan text NOT NULL, progress text NOT NULL,
          stored_at timestamptz NOT NULL, owner uuid NOT NULL, owned_until timestamptz NOT NULL, PRIMARY KEY (cluster_id, revision));
        """);

    protected override void Down(MigrationBuilder migrationBuilder) => migrationBuilder.Sql("DROP TABLE change_watches;");
}
