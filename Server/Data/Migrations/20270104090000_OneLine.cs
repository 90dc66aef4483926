using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace ClusterPortal.Server.Data.Migrations;

/// <summary>An enrolment token may serve several machines and be revoked, and a cluster may be one that is only watched.</summary>
[DbContext(typeof(PortalDb))]
[Migration("20270104090000_OneLine")]
public sealed class OneLine : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql(
        """
        ALTER TABLE enrollment_tokens
          ADD machines integer, ADD used_for text[] NOT NULL DEFAULT '{}', ADD revoked_at timestamptz;
        UPDATE enrollment_tokens SET used_for = ARRAY[used_by] WHERE used_by IS NOT NULL;
        ALTER TABLE clusters ADD is_watched boolean NOT NULL DEFAULT false;
        """);

    protected override void Down(MigrationBuilder migrationBuilder) => migrationBuilder.Sql(
        """
        ALTER TABLE enrollment_tokens DROP machines, DROP used_for, DROP revoked_at;
        ALTER TABLE clusters DROP is_watched;
        """);
}
