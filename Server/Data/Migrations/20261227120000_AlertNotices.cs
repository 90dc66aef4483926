using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace ClusterPortal.Server.Data.Migrations;

/// <summary>Structured messages and silences. Alerts that are open count as sent, and queued messages keep their lines.</summary>
[DbContext(typeof(PortalDb))]
[Migration("20261227120000_AlertNotices")]
public sealed class AlertNotices : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql(
        """
        ALTER TABLE alerts ADD keyed_data text, ADD silenced boolean NOT NULL DEFAULT false;
        ALTER TABLE alert_deliveries ADD notices text, ADD repeats boolean NOT NULL DEFAULT false;
        CREATE TABLE alert_silences (
          cluster_id uuid NOT NULL, node text NOT NULL, until timestamptz NOT NULL, who text NOT NULL, reason text NOT NULL,
          CONSTRAINT pk_alert_silences PRIMARY KEY (cluster_id, node));
        """);

    protected override void Down(MigrationBuilder migrationBuilder) => migrationBuilder.Sql(
        """
        DROP TABLE alert_silences;
        ALTER TABLE alert_deliveries DROP notices, DROP repeats;
        ALTER TABLE alerts DROP keyed_data, DROP silenced;
        """);
}
