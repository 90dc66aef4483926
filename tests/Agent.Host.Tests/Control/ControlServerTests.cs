using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State.Control;

namespace ClusterPortal.Agent.Host.Tests.Control;

public sealed class ControlServerTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_question_that_fails_is_answered_and_so_is_the_next()
    {
        using var server = new ControlServer(_folder["control.sock"], request =>
            request.Verb == "status" ? new ControlResponse(true, "well") : throw new InvalidOperationException("of all things"));
        var refusal = Assert.Throws<AgentException>(() => ControlClient.Ask(_folder.Path, new ControlRequest("report")));
        Assert.Contains("of all things", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("well", ControlClient.Ask(_folder.Path, new ControlRequest("status")).Text);
    }

    [Fact]
    public void A_long_answer_with_line_ends_arrives_whole()
    {
        var text = string.Concat(Enumerable.Repeat("{\"name\": \"网站 \\ <a>\"}\r\n", 100_000));
        using var server = new ControlServer(_folder["control.sock"], _ => new ControlResponse(true, text));
        Assert.Equal(text, ControlClient.Ask(_folder.Path, new ControlRequest("status")).Text);
    }
}
