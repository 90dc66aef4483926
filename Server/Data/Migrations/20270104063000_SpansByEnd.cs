using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace ClusterPortal.Server.Data.Migrations;

/// <summary>Lets the list of clusters read a month of availability without reading the years before it.</summary>
[DbContext(typeof(PortalDb))]
[Migration("20270104063000_SpansByEnd")]
public sealed class SpansByEnd : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) =>
        migrationBuilder.Sql("CREATE INDEX ix_availability_spans_cluster_ended ON availability_spans (cluster_id, ended_at);");

    protected override void Down(MigrationBuilder migrationBuilder) =>
        migrationBuilder.Sql("DROP INDEX ix_availability_spans_cluster_ended;");
}
