using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests.Editing;

/// <summary>What the user is told about the address of a new VIP.</summary>
public sealed class VipAddressTests
{
    [Theory]
    [InlineData("192.168.2.255", 24, "warning")]
    [InlineData("192.168.2.0", 24, "warning")]
    [InlineData("192.168.2.255", 23, "")]
    [InlineData("192.168.2.255", 31, "")]
    [InlineData("192.168.2.255", null, "")]
    [InlineData("2001:db8::", 24, "")]
    public void The_first_and_last_address_of_a_network_get_a_warning(string address, int? prefix, string severity) =>
        Assert.Equal(severity, string.Concat(ProblemsOf(address, prefix, "not-a-host-address").Select(problem => problem.Severity)));

    [Theory]
    [InlineData("192.168.2.2400", "such as 192.0.2.10")]
    [InlineData("192.168.2.240:80", "Omit the prefix length and port")]
    public void A_mistyped_address_gets_advice_that_fits(string address, string advice) =>
        Assert.Contains(advice, Assert.Single(ProblemsOf(address, prefix: null, "not-an-address")).Message, StringComparison.Ordinal);

    private static IEnumerable<ValidationProblem> ProblemsOf(string address, int? prefix, string code)
    {
        Group group = new() { Name = "new", Resources = [new IpResource { Name = "second", Address = address, PrefixLength = prefix }] };
        return TopologyRules.Check(Samples.Topology() with { Groups = [group] }).Where(problem => problem.Code == code);
    }
}
