using Microsoft.AspNetCore.Identity.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data;

public sealed class PortalDb(DbContextOptions<PortalDb> options) : IdentityUserContext<Account, Guid>(options)
{
    public DbSet<ClusterRow> Clusters => Set<ClusterRow>();

    public DbSet<RevisionRow> Revisions => Set<RevisionRow>();

    public DbSet<AuditRow> Audit => Set<AuditRow>();

    public DbSet<AgentRow> Agents => Set<AgentRow>();

    public DbSet<EnrollmentTokenRow> EnrollmentTokens => Set<EnrollmentTokenRow>();

    public DbSet<ApiTokenRow> ApiTokens => Set<ApiTokenRow>();

    public DbSet<SignInLinkRow> SignInLinks => Set<SignInLinkRow>();

    public DbSet<EndedSessionRow> EndedSessions => Set<EndedSessionRow>();

    public DbSet<EventRow> Events => Set<EventRow>();

    public DbSet<IdempotencyRow> IdempotencyKeys => Set<IdempotencyRow>();

    public DbSet<OperationRow> Operations => Set<OperationRow>();

    public DbSet<PictureRow> Pictures => Set<PictureRow>();

    public DbSet<AlertRow> Alerts => Set<AlertRow>();

    public DbSet<AlertSilenceRow> Silences => Set<AlertSilenceRow>();

    public DbSet<DeliveryRow> Deliveries => Set<DeliveryRow>();

    protected override void OnModelCreating(ModelBuilder builder)
    {
        base.OnModelCreating(builder);
        AddAccess(builder);
        builder.Entity<ClusterRow>(c =>
        {
            c.ToTable("clusters").HasKey(x => x.Id);
            c.HasIndex(x => x.Name).IsUnique().HasFilter("deleted_at IS NULL");
        });
        builder.Entity<RevisionRow>(r =>
        {
            r.ToTable("revisions").HasKey(x => new { x.ClusterId, x.Number });
            r.HasOne<ClusterRow>().WithMany().HasForeignKey(x => x.ClusterId).OnDelete(DeleteBehavior.Restrict);
        });
        builder.Entity<AuditRow>(a =>
        {
            a.ToTable("audit_entries").HasKey(x => x.Id);
            a.Property(x => x.Id).UseIdentityByDefaultColumn();
        });
        builder.Entity<AgentRow>(a =>
        {
            a.ToTable("agents").HasKey(x => x.Id);
            a.HasOne<ClusterRow>().WithMany().HasForeignKey(x => x.ClusterId).OnDelete(DeleteBehavior.Restrict);
            a.HasIndex(x => new { x.ClusterId, x.Node }).IsUnique().HasFilter("revoked_at IS NULL");
        });
        builder.Entity<EnrollmentTokenRow>(t =>
        {
            t.ToTable("enrollment_tokens").HasKey(x => x.Id);
            t.HasIndex(x => x.Hash).IsUnique();
        });
        builder.Entity<EventRow>(e =>
        {
            e.ToTable("events").HasKey(x => x.Id);
            e.Property(x => x.Id).UseIdentityByDefaultColumn();
            e.Property(x => x.Data).HasColumnType("jsonb");
            e.HasIndex(x => new { x.AgentId, x.Sequence }).IsUnique();
            e.HasIndex(x => new { x.ClusterId, x.Order, x.Id });
        });
        builder.Entity<IdempotencyRow>().ToTable("idempotency_keys").HasKey(x => new { x.Who, x.Key });
        builder.Entity<DataProtectionKeyRow>().ToTable("data_protection_keys").HasKey(x => x.Name);
        builder.Entity<OperationRow>(o =>
        {
            o.ToTable("operations").HasKey(x => x.Id);
            o.HasIndex(x => new { x.ClusterId, x.StartedAt });
            o.HasIndex(x => x.OwnedUntil).HasFilter("state = 1");
        });
        builder.Entity<ReplicaRow>().ToTable("replicas").HasKey(x => x.Id);
        builder.Entity<SharedReportRow>().ToTable("shared_reports").HasKey(x => new { x.ClusterId, x.Node });
        builder.Entity<ForwardedCommandRow>().ToTable("forwarded_commands").HasKey(x => x.Id);
        AddAlerts(builder);
        AddHistory(builder);
        SnakeCase.Apply(builder.Model);
    }

    private static void AddHistory(ModelBuilder builder)
    {
        builder.Entity<PictureRow>().ToTable("pictures").HasKey(x => new { x.ClusterId, x.At });
        foreach (var table in (string[])[TrafficStore.Minutes, TrafficStore.Quarters])
        {
            var rows = builder.SharedTypeEntity<TrafficRow>(table).ToTable(table);
            rows.HasKey(x => new { x.ClusterId, x.Service, x.At, x.Node });
            if (table == TrafficStore.Minutes)
                rows.IsUnlogged().HasIndex(x => x.At);
        }
    }

    private static void AddAlerts(ModelBuilder builder)
    {
        builder.Entity<EventRow>().HasIndex(x => x.AlertDue).HasFilter("alert_due IS NOT NULL");
        builder.Entity<AlertRow>().ToTable("alerts").HasKey(x => new { x.ClusterId, x.Kind, x.Subject });
        builder.Entity<AlertSilenceRow>().ToTable("alert_silences").HasKey(x => new { x.ClusterId, x.Node });
        builder.Entity<DeliveryRow>(d =>
        {
            d.ToTable("alert_deliveries").HasKey(x => x.Id);
            d.Property(x => x.Id).UseIdentityByDefaultColumn();
            d.HasIndex(x => new { x.ClusterId, x.Id });
            d.HasIndex(x => new { x.ClusterId, x.RecipientKey }).HasFilter("state = 'pending'");
        });
    }

    private static void AddAccess(ModelBuilder builder)
    {
        builder.Entity<Account>().ToTable("accounts").HasIndex(x => x.ExternalId).IsUnique();
        builder.Entity<EndedSessionRow>().ToTable("ended_sessions").HasKey(x => x.Id);
        builder.Entity<ApiTokenRow>().ToTable("api_tokens").HasKey(x => x.Id);
        builder.Entity<SignInLinkRow>(l =>
        {
            l.ToTable("sign_in_links").HasKey(x => x.Id);
            l.HasIndex(x => x.Hash).IsUnique();
        });
    }
}
