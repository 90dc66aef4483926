using System;
using Microsoft.EntityFrameworkCore.Migrations;

#nullable disable

namespace ClusterPortal.Server.Data.Migrations
{
    /// <inheritdoc />
    public partial class AccessLimits : Migration
    {
        /// <inheritdoc />
        protected override void Up(MigrationBuilder migrationBuilder)
        {
            migrationBuilder.AddColumn<string>(
                name: "external_id",
                table: "accounts",
                type: "text",
                nullable: true);

            migrationBuilder.AddColumn<string>(
                name: "grants",
                table: "accounts",
                type: "text",
                nullable: true);

            migrationBuilder.AddColumn<string>(
                name: "grants",
                table: "api_tokens",
                type: "text",
                nullable: true);

            migrationBuilder.AddColumn<string>(
                name: "slot",
                table: "api_tokens",
                type: "text",
                nullable: true);

            migrationBuilder.AddColumn<string>(
                name: "address",
                table: "audit_entries",
                type: "text",
                nullable: true);

            migrationBuilder.AddColumn<Guid>(
                name: "token_id",
                table: "audit_entries",
                type: "uuid",
                nullable: true);

            migrationBuilder.AddColumn<string>(
                name: "created_by",
                table: "sign_in_links",
                type: "text",
                nullable: true);

            migrationBuilder.AddColumn<string>(
                name: "grants",
                table: "sign_in_links",
                type: "text",
                nullable: true);

            migrationBuilder.CreateTable(
                name: "ended_sessions",
                columns: table => new
                {
                    id = table.Column<Guid>(type: "uuid", nullable: false),
                    ended_at = table.Column<DateTimeOffset>(type: "timestamp with time zone", nullable: false)
                },
                constraints: table =>
                {
                    table.PrimaryKey("pk_ended_sessions", x => x.id);
                });

            migrationBuilder.CreateIndex(
                name: "ix_accounts_external_id",
                table: "accounts",
                column: "external_id",
                unique: true);
        }

        /// <inheritdoc />
        protected override void Down(MigrationBuilder migrationBuilder)
        {
            migrationBuilder.DropTable(
                name: "ended_sessions");

            migrationBuilder.DropColumn(
                name: "external_id",
                table: "accounts");

            migrationBuilder.DropColumn(
                name: "grants",
                table: "accounts");

            migrationBuilder.DropColumn(
                name: "grants",
                table: "api_tokens");

            migrationBuilder.DropColumn(
                name: "slot",
                table: "api_tokens");

            migrationBuilder.DropColumn(
                name: "address",
                table: "audit_entries");

            migrationBuilder.DropColumn(
                name: "token_id",
                table: "audit_entries");

            migrationBuilder.DropColumn(
                name: "created_by",
                table: "sign_in_links");

            migrationBuilder.DropColumn(
                name: "grants",
                table: "sign_in_links");
        }
    }
}
