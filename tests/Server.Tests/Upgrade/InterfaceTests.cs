using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Client;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Upgrade;

/// <summary>Nothing that the release offered to other programs has gone. Additions are allowed.</summary>
public abstract class InterfaceTests(UpgradedPortal portal)
{
    [Fact]
    public void The_backup_of_the_release_restores_whole() =>
        Release.AssertNoneGone(Release.Lines(portal.Release.Json("answers.json")), Release.Lines(portal.Answers));

    [Fact]
    public async Task No_route_parameter_field_or_enum_value_has_gone_and_none_has_become_required()
    {
        using var admin = portal.With(portal.Release.Token("admin"));
        var today = ApiPromises.Of((await admin.GetFromJsonAsync<JsonObject>("/swagger/v1/swagger.json"))!);
        var released = ApiPromises.Of(portal.Release.Json("openapi.json"));
        Release.AssertNoneGone(released.Where(line => !ApiPromises.WasTooStrict(line)), today);

        // What declares a requirement is a schema, a request body, or an operation through one of its parameters.
        static string Owner(string line) => line.Split(["/parameters/", "/required"], StringSplitOptions.None)[0];
        Assert.DoesNotContain(today.Except(released, StringComparer.Ordinal),
            line => line.Contains("/required", StringComparison.Ordinal) && released.Contains(Owner(line))
                && !ApiPromises.WasAlwaysRequired(line));
    }

    [Fact]
    public async Task Routes_outside_the_OpenAPI_document_answer_as_before()
    {
        using var admin = portal.With(portal.Release.Token("admin"));
        var (released, today) = (portal.Release.Json("routes.json"), new JsonObject());
        foreach (var (route, _) in released)
        {
            using var request = new HttpRequestMessage(HttpMethod.Parse(route.Split(' ')[0]), route.Split(' ')[1]);
            request.Content = new StringContent("", Encoding.UTF8, "application/json");
            using var answer = await admin.SendAsync(request);
            using var followed = answer.Headers.Location is { } next ? await admin.GetAsync(next) : null;
            today[route] = (int)(followed ?? answer).StatusCode;
        }

        Release.AssertNoneGone(Release.Lines(released), Release.Lines(today));
    }

    [Fact]
    public void No_hub_method_or_page_has_gone() =>
        AssertListed("hubs-and-pages.json", PublicSurface.HubsAndPages(typeof(Program).Assembly, typeof(Dashboard).Assembly));

    [Fact]
    public void No_public_type_or_member_of_Shared_has_gone() =>
        AssertListed("shared.json", PublicSurface.Types(typeof(Sentence).Assembly));

    /// <summary>Only that the program still holds each name as a string literal; the tests of each feature show its effect.</summary>
    [Fact]
    public void No_setting_has_gone()
    {
        var program = File.ReadAllBytes(typeof(Program).Assembly.Location);
        // ECMA-335 II.24.2.4: the length in bytes, the UTF-16 text and a flag byte.
        bool IsLiteral(string name) => program.AsSpan().IndexOf([(byte)((2 * name.Length) + 1), .. Encoding.Unicode.GetBytes(name)]) >= 0;
        var released = File.ReadAllLines(portal.Release.PathOf("settings.txt"));
        Release.AssertNoneGone(released, released.Where(IsLiteral));
    }

    private void AssertListed(string file, IDictionary<string, string[]> today)
    {
        static IEnumerable<string> Lines(IDictionary<string, string[]> listing) =>
            listing.SelectMany(type => type.Value.Select(member => $"{type.Key}: {member}").Prepend(type.Key));
        Release.AssertNoneGone(Lines(portal.Release.Json(file).Deserialize<Dictionary<string, string[]>>()!), Lines(today));
    }

    [Collection(nameof(FirstBackup))]
    [Trait("Suite", "extended")]
    public sealed class FirstRelease(FirstBackup restored) : InterfaceTests(restored);

    public abstract class SinceSecond(UpgradedPortal restored) : InterfaceTests(restored)
    {
        private readonly Release _release = restored.Release;

        [Fact]
        public void No_command_argument_flag_or_default_of_the_CLI_has_gone() =>
            ReleasedHelp.AssertStillOffered(_release.Text("help.txt"), Cli.CliUser.Commands());
    }

    [Collection(nameof(SecondBackup))]
    [Trait("Suite", "extended")]
    public sealed class SecondRelease(SecondBackup restored) : SinceSecond(restored);

    [Collection(nameof(ThirdBackup))]
    [Trait("Suite", "extended")]
    public sealed class ThirdRelease(ThirdBackup restored) : SinceSecond(restored);

    [Trait("Suite", "extended")]
    [Collection(nameof(FourthBackup))]
    public sealed class FourthRelease(FourthBackup restored) : SinceSecond(restored);

    [Trait("Suite", "extended")]
    [Collection(nameof(FifthBackup))]
    public sealed class FifthRelease(FifthBackup restored) : SinceSecond(restored);

    [Trait("Suite", "extended")]
    [Collection(nameof(SixthBackup))]
    public sealed class SixthRelease(SixthBackup restored) : SinceSecond(restored);

    [Collection(nameof(SeventhBackup))]
    public sealed class SeventhRelease(SeventhBackup restored) : SinceSecond(restored);
}
