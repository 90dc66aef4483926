using Xunit.Abstractions;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>
/// A word of a pcs command that changes the import of pcs's CIB must change the import of the command. <see cref="CibMutationTests"/>
/// covers the way from the CIB to its behaviour.
/// </summary>
[Trait("Suite", "extended")]
public class PcsMutationTests(ITestOutputHelper output)
{
    private const string Before = """
        pcs -f cib resource create a ocf:heartbeat:Dummy --group g
        pcs -f cib resource create b ocf:heartbeat:Dummy
        pcs -f cib resource create s ocf:pacemaker:Stateful promotable

        """;

    private static readonly string[] Additions =
        ("--disabled --disable --force --all --promoted --master --no-default-ops --monitor --group=g --before=a --node=n2 clone n2 "
        + "role=Promoted score=7 kind=Optional symmetrical=false sequential=false resource-discovery=exclusive lifetime=PT1H "
        + "timeout=77 with-rsc-role=Promoted first-action=stop").Split(' ');

    [Fact]
    public Task No_word_of_a_ban_is_lost() => No_word_is_lost("resource ban s-clone n1");

    [Theory]
    [Trait("Suite", "soak")]
    [InlineData("resource create c ocf:heartbeat:Dummy state=/run/c op monitor interval=7s meta resource-stickiness=5")]
    [InlineData("resource update b state=/run/b op monitor interval=3s")]
    [InlineData("resource op add b monitor interval=3s OCF_CHECK_LEVEL=10")]
    [InlineData("resource clone b clone-max=2")]
    [InlineData("resource group add g b")]
    [InlineData("resource unmanage b")]
    [InlineData("resource defaults update resource-stickiness=7")]
    [InlineData("constraint location b prefers n1=30")]
    [InlineData("constraint location add l b n1 30")]
    [InlineData("constraint location s-clone rule role=Promoted score=9 '#uname' eq n2")]
    [InlineData("constraint order promote s-clone then start b")]
    [InlineData("constraint order set g b setoptions kind=Mandatory")]
    [InlineData("constraint colocation add b with s-clone INFINITY")]
    [InlineData("constraint colocation set g b")]
    [InlineData("node standby n1")]
    [InlineData("property set maintenance-mode=true")]
    public async Task No_word_is_lost(string command)
    {
        using var shell = new ScratchShell();
        shell["cib"] = CibMutants.Cib("", "").ToString();
        Assert.True(await shell.RunAsync(Before + "cp cib before"), shell["log"]);
        async Task<string?> ThroughPcsAsync(string line) =>
            await shell.RunAsync($"cp before cib; pcs -f cib {line}") ? PacemakerImport.File("cib.xml", shell["cib"]).Result : null;
        var (imported, made, words) = (Import(command), await ThroughPcsAsync(command), command.Split(' '));
        Assert.NotEmpty(imported.Topology.Groups);
        Assert.True(made is not null, shell["log"]);
        List<string> mutants =
        [
            .. Additions.Select(word => $"{command} {word}"),
            .. Enumerable.Range(2, words.Length - 2).SelectMany(i => ((string[])["", words[i].Split('=')[0] + "=1"])
                .Select(other => string.Join(' ', words.Select((word, j) => i == j ? other : word)))),
        ];
        var lost = new List<string>();
        foreach (var mutant in mutants.Where(m => Import(m).Result == imported.Result))
        {
            if (await ThroughPcsAsync(mutant) is { } result && result != made)
                lost.Add(mutant);
        }

        output.WriteLine($"{mutants.Count} mutants, {lost.Count} lost");
        Assert.True(lost.Count == 0, string.Join('\n', lost));
    }

    private static PacemakerImport Import(string command) =>
        PacemakerImport.File("setup", $"pcs cluster setup c n1 n2 n3\n{Before}pcs -f cib {command}\n");
}
