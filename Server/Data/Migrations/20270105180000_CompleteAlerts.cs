using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace ClusterPortal.Server.Data.Migrations;

/// <summary>
/// Gives open alerts the severity, which 0.2.0 did not store, and the item of a node's warning, which 0.3.0 did not store. The lists
/// hold the codes of those releases. 0.7.0 writes the same form, so there is nothing to undo.
/// </summary>
[DbContext(typeof(PortalDb))]
[Migration("20270105180000_CompleteAlerts")]
public sealed class CompleteAlerts : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql(
        """
        UPDATE alerts SET data = data::jsonb
            || jsonb_build_object('severity', CASE WHEN kind IN ('group-down', 'group-blocked') THEN 'critical' ELSE 'warning' END)
          WHERE NOT data::jsonb ? 'severity';

        WITH warnings AS (
          SELECT cluster_id, kind, subject, substring(data::jsonb->>'warning' FROM ' (.*)') AS detail
          FROM alerts WHERE NOT data::jsonb ? 'item'),
        items AS (
          SELECT cluster_id, kind, subject, left(CASE
            WHEN kind IN ('forwarding', 'sync', 'graceful-restart', 'foreign-address', 'bad-setting') THEN detail
            WHEN kind IN ('path-unusable', 'paths-share-wire', 'duplicate-address', 'left-over') THEN split_part(detail, ': ', 1)
            WHEN kind IN ('replica-frozen', 'replica-split', 'replica-degraded', 'edit-deferred', 'failover-delayed', 'state-damaged')
              THEN split_part(detail, ' ', 1)
            WHEN kind IN ('unordered-copy', 'copy-adopted') THEN split_part(coalesce(substring(detail FROM ' of (.*)'), detail), ' ', 1)
            END, 200) AS item
          FROM warnings)
        UPDATE alerts a
          SET subject = a.subject || '/' || item, data = data::jsonb || jsonb_build_object('subject', a.subject, 'item', item)
          FROM items i WHERE (a.cluster_id, a.kind, a.subject) = (i.cluster_id, i.kind, i.subject) AND item <> ''
            AND (a.cluster_id, a.kind, a.subject || '/' || item) NOT IN (SELECT cluster_id, kind, subject FROM alerts);
        """);

    protected override void Down(MigrationBuilder migrationBuilder)
    {
    }
}
