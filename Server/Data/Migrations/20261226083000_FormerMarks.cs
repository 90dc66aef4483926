using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace ClusterPortal.Server.Data.Migrations;

/// <summary>See <see cref="FormerMark"/>. The first release has no marks, so there is nothing to fill in.</summary>
[DbContext(typeof(PortalDb))]
[Migration("20261226083000_FormerMarks")]
public sealed class FormerMarks : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql("ALTER TABLE clusters ADD former_marks text");

    protected override void Down(MigrationBuilder migrationBuilder) => migrationBuilder.Sql("ALTER TABLE clusters DROP former_marks");
}
