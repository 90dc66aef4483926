using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace ClusterPortal.Server.Data.Migrations;

/// <summary>
/// The tables of <see cref="AvailabilityStore"/> and <see cref="FirstStartStore"/>, which are no part of the model. Existing clusters
/// count as started, so one that is down during the upgrade still raises its alerts.
/// </summary>
[DbContext(typeof(PortalDb))]
[Migration("20261228160000_Availability")]
public sealed class Availability : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql(
        """
        CREATE TABLE availability_spans (
          cluster_id uuid NOT NULL, subject text NOT NULL, id bigint NOT NULL, state integer NOT NULL,
          started_at timestamptz NOT NULL, ended_at timestamptz NOT NULL, open boolean NOT NULL, cause text,
          PRIMARY KEY (cluster_id, subject, id)) WITH (fillfactor = 80);
        CREATE TABLE first_starts (cluster_id uuid NOT NULL, subject text NOT NULL, PRIMARY KEY (cluster_id, subject));
        INSERT INTO first_starts SELECT id, '*' FROM clusters WHERE deleted_at IS NULL;
        """);

    protected override void Down(MigrationBuilder migrationBuilder) => migrationBuilder.Sql("DROP TABLE availability_spans, first_starts;");
}
