using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace ClusterPortal.Server.Data.Migrations;

/// <summary>
/// Gives rows of releases up to 0.4.0 what those did not store, so that their readers know only today's form. 0.7.0 writes that form too.
/// </summary>
[DbContext(typeof(PortalDb))]
[Migration("20270105180000_CompleteOldRows")]
public sealed class CompleteOldRows : Migration
{
    /// <summary>Severity, start, and the item of a node's warning. The lists hold the codes of 0.2.0 and 0.3.0.</summary>
    private const string Alerts =
        """
        UPDATE alerts SET data = data::jsonb || jsonb_build_object('since', opened_at) WHERE NOT data::jsonb ? 'since';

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
        """;

    /// <summary>A message without notices is sent as its lines.</summary>
    private const string Deliveries =
        """
        UPDATE alert_deliveries SET notices = '[]' WHERE notices IS NULL;
        ALTER TABLE alert_deliveries ALTER notices SET NOT NULL;
        """;

    /// <summary>What an unfinished staged rollout returns to, and which groups ran before it. Stored values win.</summary>
    private const string Rollouts =
        """
        UPDATE operations
          SET context = jsonb_build_object('inForce', (context::jsonb->>'revision')::bigint - 1, 'ran', context::jsonb->'running')
            || context::jsonb
          WHERE kind = 'apply' AND state = 1 AND context LIKE '%"running":%' AND context NOT LIKE '%"owners":%';
        """;

    protected override void Up(MigrationBuilder migrationBuilder)
    {
        migrationBuilder.Sql(Alerts);
        migrationBuilder.Sql(Deliveries);
        migrationBuilder.Sql(Rollouts);
    }

    protected override void Down(MigrationBuilder migrationBuilder) =>
        migrationBuilder.Sql("ALTER TABLE alert_deliveries ALTER notices DROP NOT NULL;");
}
