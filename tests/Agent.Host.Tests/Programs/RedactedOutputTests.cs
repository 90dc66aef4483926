using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Shared.Topology;
using FsCheck;
using FsCheck.Fluent;

namespace ClusterPortal.Agent.Host.Tests.Programs;

/// <summary>What the agent makes of a program's output, and the portal's redactor then makes of that, shows nothing of a secret.</summary>
public sealed class RedactedOutputTests
{
    /// <summary>Only secrets have capitals, so each one that is left over has leaked.</summary>
    private static readonly Gen<string> Secret =
        from count in Gen.Elements(1, 1, 2, 12)
        from lines in Gen.Elements(4, 9, 17, 64, 450).SelectMany(length => Word("ABCDEFGHIJKLMNOPQRSTUVWXYZ", length)).ListOf(count)
        from separator in Gen.Elements("\n", "\r\n", " ", "  ", "\t", "\n  ", "\u001b", "\u00a0", "😀")
        from end in Gen.Elements("", "\n", " ")
        select string.Join(separator, lines) + end;

    private static readonly Gen<string> Noise = Gen.Choose(0, 450).SelectMany(length => Word("abcdefgh:=  \n", length));

    private static readonly Dictionary<string, Func<string, string>> Shown = new()
    {
        ["resource, hook, condition or fence agent"] = output => $"exit status 1: {new ProgramEnd(1, "", output).Said}; in use by 7",
        ["OCF exit reason"] = output => OcfAgent.Read(new ProgramEnd(1, "", "ocf-exit-reason:" + output)).Detail.ToString(),
        ["health check"] = output => $"unexpected: {CheckOutcome.Readable(output)}",
        ["command check"] = output => CheckOutcome.Readable(new ProgramEnd(1, output, "").Said),
    };

    public static TheoryData<string> Ways => [.. Shown.Keys];

    [Theory]
    [MemberData(nameof(Ways))]
    public void No_part_of_a_secret_is_left(string way)
    {
        var cases =
            from secret in Secret from other in Secret from before in Noise from after in Noise select (secret, other, before, after);
        Prop.ForAll(cases.ToArbitrary(), c =>
        {
            var clean = RedactorOf(c.secret, c.other).Clean(Shown[way](c.before + c.secret + c.after + c.other + c.before));
            Assert.False(clean.Any(char.IsAsciiLetterUpper), clean);
        }).Check(Cases.Of(400));
    }

    [Fact]
    public void Output_without_a_secret_stays_as_it_is() => Prop.ForAll(Secret.ToArbitrary(), Noise.ToArbitrary(), (secret, output) =>
    {
        var said = ProgramEnd.Excerpt(output);
        Assert.Same(said, RedactorOf(secret).Clean(said));
    }).Check(Cases.Of(200));

    [Theory]
    [InlineData("the late start of test", "the late start of ***", "test")]
    [InlineData("database refused database-password", "database refused ***", "database-password")]
    [InlineData("a abcdefgh b", "a *** b", "abcdef", "cdefgh")]
    [InlineData("key: first line\\nsecond line", "key: ***\\n***", "first line\nsecond line")]
    [InlineData("tried 0123456789abcdefghi...", "tried ***...", "0123456789abcdefghijklmnop")]
    [InlineData("pin 12  !", "pin ***!", "12  ")]
    public void Only_the_secrets_are_hidden(string output, string expected, params string[] secrets) =>
        Assert.Equal(expected, RedactorOf(secrets).Clean(output));

    [Fact]
    public void The_unmarked_cut_of_an_older_agent_is_recognised()
    {
        var noise = new string('x', 194);
        Assert.Equal(noise + "***", RedactorOf("hunter2-and-more").Clean(noise + "hunter"));
    }

    [Fact]
    public void A_secret_at_the_limit_of_the_kept_output_is_hidden()
    {
        var end = ProgramRun.Run(new ProgramCall("sh", "-c", "printf 'SECRETWORD%65530s' ''"), TimeSpan.FromMinutes(1));
        Assert.Equal("…***", RedactorOf("SECRETWORD").Clean(end.Said));
    }

    private static Gen<string> Word(string letters, int length) =>
        Gen.Elements(letters.ToCharArray()).ArrayOf(length).Select(c => new string(c));

    private static Redactor RedactorOf(params string[] secrets)
    {
        var parameters = secrets.Index().ToDictionary(s => $"private_key{s.Index}", s => s.Item);
        var resource = new OcfResource { Name = "r", Type = "Dummy", Parameters = parameters };
        return Redactor.Of(new ClusterTopology { Name = "c", Groups = [new Group { Name = "g", Resources = [resource] }] });
    }
}
