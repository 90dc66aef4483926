using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace ClusterPortal.Server.Data.Migrations;

/// <summary>The single row of <see cref="MailServerStore"/>. The table is no part of the model.</summary>
[DbContext(typeof(PortalDb))]
[Migration("20270101030000_MailServerTable")]
public sealed class MailServerTable : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql(
        """
        CREATE TABLE mail_server (version bigint PRIMARY KEY, sealed text NOT NULL);
        INSERT INTO mail_server VALUES (0, '');
        """);

    protected override void Down(MigrationBuilder migrationBuilder) => migrationBuilder.Sql("DROP TABLE mail_server;");
}
