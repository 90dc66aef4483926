using System.Diagnostics;
using ClusterPortal.Agent.Host.Daemon.Succession;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;

namespace ClusterPortal.Agent.Host.Tests.Control;

public sealed class StandInTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly Process _standIn = Process.Start("sleep", "600");

    [Fact]
    public void A_stand_in_that_never_answers_is_killed_at_the_limit()
    {
        Assert.False(StandIn.AnswersOrEnds(_standIn, _folder["a"], TimeSpan.FromMilliseconds(50), () => { }));
        Assert.True(_standIn.WaitForExit(TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public void A_stand_in_that_answers_late_is_waited_for()
    {
        var state = StateDirectory.Open(_folder["a"]);
        ControlServer? server = null;

        var answered = StandIn.AnswersOrEnds(_standIn, state.Path, TimeSpan.FromMinutes(2),
            () => server ??= new ControlServer(state.ControlSocket, _ => new ControlResponse(true)));

        server?.Dispose();
        Assert.Equal((true, true, false), (answered, server is not null, _standIn.HasExited));
    }

    public void Dispose()
    {
        _standIn.Kill();
        _standIn.Dispose();
        _folder.Dispose();
    }
}
