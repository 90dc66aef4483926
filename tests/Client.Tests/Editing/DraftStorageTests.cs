using Bunit;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests.Editing;

/// <summary>What the browser keeps of a draft, and who gets it back.</summary>
public sealed class DraftStorageTests : Circuit
{
    private const string Cluster = "web-pair";

    private const string WithSecrets = """
        { "name": "web-pair", "description": "mine", "alerts": { "webhooks": ["https://chat.example/SECRET"] },
          "virtualServices": [{ "name": "http", "check": { "password": "SECRET", "command": ["/bin/check", "--token", "SECRET"] } }],
          "fenceDevices": [{ "name": "f", "agent": "fence_x", "parameters": { "pin": "SECRET" }, "secretParameters": ["pin"] }] }
        """;

    [Fact]
    public async Task Secrets_are_not_stored_and_the_page_asks_for_them_again()
    {
        var (key, stored) = await KeepAsync(WithSecrets);
        Assert.DoesNotContain("SECRET", stored, StringComparison.Ordinal);

        JSInterop.Setup<string?>("clusterPortal.kept", key).SetResult(stored);
        var page = Render<TopologyPage>(p => p.Add(t => t.Cluster, Cluster));
        Assert.Equal("mine", CanonicalJson.Read(page.Instance.Draft!.Text).Description);
        Assert.Contains(
            "again: /virtualServices/0/check/password, /virtualServices/0/check/command, "
            + "/fenceDevices/0/parameters/pin, /alerts/webhooks/0",
            page.Markup);
    }

    [Fact]
    public async Task A_text_that_is_no_topology_does_not_replace_the_stored_draft()
    {
        var (_, stored) = await KeepAsync(WithSecrets, WithSecrets.Replace("mine", "later", StringComparison.Ordinal)[..^1]);
        Assert.Contains("mine", stored, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, Roles.Admin)]
    [InlineData(false, Roles.Viewer)]
    public async Task Neither_another_user_nor_one_who_may_no_longer_edit_gets_the_draft(bool isOther, string role)
    {
        var (key, stored) = await KeepAsync(WithSecrets);
        JSInterop.Setup<string?>("clusterPortal.kept", key).SetResult(stored);
        Portal.User = new PortalUser(isOther ? "other" : Portal.User!.Name, role);
        Assert.False(Render<TopologyPage>(p => p.Add(t => t.Cluster, Cluster)).Instance.Draft!.Dirty);
    }

    /// <summary>Types the texts in a circuit of its own, and returns what the browser was given last.</summary>
    private async Task<(string Key, string Stored)> KeepAsync(params string[] texts)
    {
        var drafts = new Drafts(Portal, JSInterop.JSRuntime);
        var draft = await drafts.OpenAsync(Cluster, restore: false);
        foreach (var text in texts)
        {
            draft.Text = text;
            await drafts.KeepAsync(Cluster);
        }

        var arguments = JSInterop.Invocations["clusterPortal.keep"][^1].Arguments;
        return ((string)arguments[0]!, (string)arguments[1]!);
    }
}
