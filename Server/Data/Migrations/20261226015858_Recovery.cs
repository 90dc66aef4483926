using System;
using System.Collections.Generic;
using Microsoft.EntityFrameworkCore.Migrations;
using Npgsql.EntityFrameworkCore.PostgreSQL.Metadata;

#nullable disable

namespace ClusterPortal.Server.Data.Migrations
{
    /// <inheritdoc />
    public partial class Recovery : Migration
    {
        /// <inheritdoc />
        protected override void Up(MigrationBuilder migrationBuilder)
        {
            migrationBuilder.AddColumn<DateTimeOffset>(
                name: "alert_due",
                table: "events",
                type: "timestamp with time zone",
                nullable: true);

            migrationBuilder.AddColumn<string>(
                name: "adopts",
                table: "enrollment_tokens",
                type: "text",
                nullable: true);

            migrationBuilder.AddColumn<long>(
                name: "applied",
                table: "clusters",
                type: "bigint",
                nullable: false,
                defaultValue: 0L);

            migrationBuilder.AddColumn<string>(
                name: "unknown_revisions",
                table: "clusters",
                type: "text",
                nullable: true);

            migrationBuilder.CreateTable(
                name: "alert_deliveries",
                columns: table => new
                {
                    id = table.Column<long>(type: "bigint", nullable: false)
                        .Annotation("Npgsql:ValueGenerationStrategy", NpgsqlValueGenerationStrategy.IdentityByDefaultColumn),
                    cluster_id = table.Column<Guid>(type: "uuid", nullable: false),
                    recipient_key = table.Column<string>(type: "text", nullable: false),
                    recipient = table.Column<string>(type: "text", nullable: false),
                    at = table.Column<DateTimeOffset>(type: "timestamp with time zone", nullable: false),
                    lines = table.Column<List<string>>(type: "text[]", nullable: false),
                    state = table.Column<string>(type: "text", nullable: false),
                    attempts = table.Column<int>(type: "integer", nullable: false),
                    next_attempt = table.Column<DateTimeOffset>(type: "timestamp with time zone", nullable: false),
                    error = table.Column<string>(type: "text", nullable: true)
                },
                constraints: table =>
                {
                    table.PrimaryKey("pk_alert_deliveries", x => x.id);
                });

            migrationBuilder.CreateTable(
                name: "alerts",
                columns: table => new
                {
                    cluster_id = table.Column<Guid>(type: "uuid", nullable: false),
                    kind = table.Column<string>(type: "text", nullable: false),
                    subject = table.Column<string>(type: "text", nullable: false),
                    opened_at = table.Column<DateTimeOffset>(type: "timestamp with time zone", nullable: false),
                    data = table.Column<string>(type: "text", nullable: false)
                },
                constraints: table =>
                {
                    table.PrimaryKey("pk_alerts", x => new { x.cluster_id, x.kind, x.subject });
                });

            migrationBuilder.CreateIndex(
                name: "ix_events_alert_due",
                table: "events",
                column: "alert_due",
                filter: "alert_due IS NOT NULL");

            migrationBuilder.CreateIndex(
                name: "ix_alert_deliveries_cluster_id_id",
                table: "alert_deliveries",
                columns: new[] { "cluster_id", "id" });

            migrationBuilder.CreateIndex(
                name: "ix_alert_deliveries_cluster_id_recipient_key",
                table: "alert_deliveries",
                columns: new[] { "cluster_id", "recipient_key" },
                filter: "state = 'pending'");
        }

        /// <inheritdoc />
        protected override void Down(MigrationBuilder migrationBuilder)
        {
            migrationBuilder.DropTable(
                name: "alert_deliveries");

            migrationBuilder.DropTable(
                name: "alerts");

            migrationBuilder.DropIndex(
                name: "ix_events_alert_due",
                table: "events");

            migrationBuilder.DropColumn(
                name: "alert_due",
                table: "events");

            migrationBuilder.DropColumn(
                name: "adopts",
                table: "enrollment_tokens");

            migrationBuilder.DropColumn(
                name: "applied",
                table: "clusters");

            migrationBuilder.DropColumn(
                name: "unknown_revisions",
                table: "clusters");
        }
    }
}
