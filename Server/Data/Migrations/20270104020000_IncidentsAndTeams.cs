using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace ClusterPortal.Server.Data.Migrations;

/// <summary>
/// Columns that a portal of 0.6.0 leaves empty, and the tables of <see cref="AlertSettingsStore"/> and <see cref="TimelineStore"/>,
/// which are no part of the model.
/// </summary>
[DbContext(typeof(PortalDb))]
[Migration("20270104020000_IncidentsAndTeams")]
public sealed class IncidentsAndTeams : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql(
        """
        ALTER TABLE alerts ADD COLUMN acknowledgement text;
        ALTER TABLE alert_silences ADD COLUMN since timestamptz;
        ALTER TABLE pictures ADD COLUMN until timestamptz;
        CREATE TABLE alert_settings (version bigint PRIMARY KEY, sealed text NOT NULL);
        INSERT INTO alert_settings VALUES (0, '');
        CREATE TABLE timelines (
          cluster_id uuid NOT NULL, id bigint NOT NULL, group_name text NOT NULL, started_at timestamptz NOT NULL,
          details integer NOT NULL, story text NOT NULL, PRIMARY KEY (cluster_id, id, group_name));
        CREATE INDEX ix_audit_entries_cluster_at ON audit_entries (cluster, at);
        -- Earlier portals deleted outages after 30 days. A longer served span must not pass for a time without any.
        UPDATE availability_spans SET started_at = kept.since
        FROM (SELECT max(ended_at) - interval '30 days' AS since FROM availability_spans) AS kept
        WHERE id > 0 AND started_at < kept.since AND ended_at > kept.since;
        """);

    protected override void Down(MigrationBuilder migrationBuilder) => migrationBuilder.Sql(
        """
        ALTER TABLE alerts DROP COLUMN acknowledgement;
        ALTER TABLE alert_silences DROP COLUMN since;
        ALTER TABLE pictures DROP COLUMN until;
        DROP INDEX ix_audit_entries_cluster_at;
        DROP TABLE alert_settings, timelines;
        """);
}
