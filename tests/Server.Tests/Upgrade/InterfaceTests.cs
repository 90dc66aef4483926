using System.Net.Http.Json;
using System.Text.Json.Nodes;

namespace ClusterPortal.Server.Tests.Upgrade;

/// <summary>Nothing that the previous release's OpenAPI document or help offered has gone. Additions are allowed.</summary>
[Collection(nameof(SeventhBackup))]
public sealed class InterfaceTests(SeventhBackup portal)
{
    [Fact]
    public async Task No_route_parameter_field_or_enum_value_has_gone_and_none_has_become_required()
    {
        using var admin = portal.With(portal.Release.Token("admin"));
        var today = ApiPromises.Of((await admin.GetFromJsonAsync<JsonObject>("/swagger/v1/swagger.json"))!);
        var released = ApiPromises.Of(portal.Release.Json("openapi.json"));
        Release.AssertNoneGone(released, today);

        // What declares a requirement is a schema, a request body, or an operation through one of its parameters.
        static string Owner(string line) => line.Split(["/parameters/", "/required"], StringSplitOptions.None)[0];
        Assert.DoesNotContain(today.Except(released, StringComparer.Ordinal),
            line => line.Contains("/required", StringComparison.Ordinal) && released.Contains(Owner(line)));
    }

    [Fact]
    public void No_command_argument_flag_or_default_of_the_CLI_has_gone() =>
        ReleasedHelp.AssertStillOffered(portal.Release.Text("help.txt"), Cli.CliUser.Commands());
}
