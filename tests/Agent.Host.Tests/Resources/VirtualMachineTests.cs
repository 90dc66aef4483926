using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>The real virsh with libvirt's test driver, which reads its domains from a file anew at each call.</summary>
public sealed class VirtualMachineTests : IDisposable
{
    private const string Virsh = "/usr/bin/virsh";
    private const string Uuid = "5f1b0c52-7a0e-4d6b-9a55-0c3d2e1f4a01";
    private const int Running = 1, Paused = 3, ShutOff = 5, Crashed = 6; // virDomainState

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);
    private readonly TemporaryFolder _folder = new();

    [FoundFact(Virsh)]
    public void Only_a_hypervisor_that_answers_proves_a_stop()
    {
        Assert.Equal(ResourceCondition.Unknown, Ask("guest"));
        Hypervisor();
        Assert.Equal(ResourceCondition.Stopped, Ask("guest"));
        Assert.Equal(ResourceCondition.Stopped, Ask(Uuid));
        Assert.Null(Machine("guest").Stop(Long, default).Failure);
        foreach (var (state, expected) in new[]
        {
            (Running, ResourceCondition.Running), (Paused, ResourceCondition.Running),
            (ShutOff, ResourceCondition.Stopped), (Crashed, ResourceCondition.Unknown),
        })
        {
            Hypervisor(state);
            Assert.Equal(expected, Ask("guest"));
        }
    }

    [FoundFact(Virsh)]
    public void A_name_that_is_a_number_is_not_taken_for_the_ID_of_another_domain()
    {
        Hypervisor(Running); // it gets the ID 1
        Assert.Equal(ResourceCondition.Stopped, Ask("1"));
        Assert.Equal("the hypervisor has no such domain", Machine("1").Start(Long).Failure?.ToString());

        var numbered = Xml($"<test:runstate>{ShutOff}</test:runstate><uuid>{Guid.NewGuid()}</uuid>")
            .Replace("<name>guest", "<name>1", StringComparison.Ordinal);
        File.WriteAllText(_folder["node.xml"], $"<node>{Xml("")}{numbered}</node>");
        Assert.Equal("shut off", Machine("1").Ask(Long, default, default)!.Detail.ToString());
        Assert.Null(Machine("1").Start(Long).Failure);
    }

    [FoundFact(Virsh)]
    public void The_paused_copy_of_a_migration_is_not_taken_for_the_machine()
    {
        Hypervisor(Paused, $"<metadata><cp:migrating xmlns:cp='{Domain.MigrationMark}'/></metadata>");
        Assert.Equal(ResourceCondition.Unknown, Ask("guest"));
    }

    [FoundFact(Virsh)]
    public void A_file_starts_with_or_without_a_uuid_whether_or_not_the_domain_is_defined()
    {
        foreach (var defined in new int?[] { null, ShutOff })
        {
            Hypervisor(defined);
            Assert.Null(Machine(Config("")).Start(Long).Failure);
            Assert.Null(Machine(Config($"<uuid>{Uuid}</uuid>")).Start(Long).Failure);
        }

        Assert.Null(Machine("guest").Start(Long).Failure);
        Assert.Contains(Uuid, Machine(Config($"<uuid>{Guid.NewGuid()}</uuid>")).Start(Long).Failure?.ToString(), StringComparison.Ordinal);
    }

    [FoundFact(Virsh)]
    public void A_machine_is_still_found_when_its_file_is_gone()
    {
        Hypervisor(Running);
        var file = Config("");
        Assert.Null(Machine(file).Start(Long).Failure);
        File.Delete(file);
        Assert.Equal(ResourceCondition.Running, Ask(file));
    }

    [FoundFact(Virsh)]
    public void A_migration_resumes_a_machine_that_last_ran_here_under_another_name()
    {
        var file = Config("");
        File.WriteAllText(file, Xml("").Replace("<name>guest", "<name>former", StringComparison.Ordinal));
        new Domain(Declared(file), Long).RememberName();
        Config("");
        Hypervisor(Paused);
        Assert.Null(new DomainMigration(Declared(file)).Resume());
        Assert.Equal(ResourceCondition.Running, Ask(file));
    }

    public void Dispose()
    {
        new Domain(Declared(_folder["other-name.xml"]), Long).ForgetName();
        _folder.Dispose();
    }

    private static string Xml(string more) => "<domain type='test' xmlns:test='http://libvirt.org/schemas/domain/test/1.0'>"
        + $"<!-- a guest --><memory>8192</memory><name>guest</name><os><type>hvm</type></os>{more}</domain>";

    private void Hypervisor(int? state = null, string more = "") => File.WriteAllText(
        _folder["node.xml"],
        $"<node>{(state is null ? "" : Xml($"<uuid>{Uuid}</uuid><test:runstate>{state}</test:runstate>{more}"))}</node>");

    private string Config(string more)
    {
        File.WriteAllText(_folder["other-name.xml"], Xml(more));
        return _folder["other-name.xml"];
    }

    private VmResource Declared(string config) => new() { Name = "vm", Config = config, Hypervisor = "test://" + _folder["node.xml"] };

    private VirtualMachine Machine(string config) => new(Declared(config));

    private ResourceCondition Ask(string config) => Machine(config).Ask(Long, default, default)!.Condition;
}
