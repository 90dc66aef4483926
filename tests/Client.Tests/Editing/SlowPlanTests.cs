using System.Reflection;
using System.Threading.Channels;
using ClusterPortal.Client.Model;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Model.Editing.Forms;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Tests.Editing;

/// <summary>The user goes on while the nodes are still checking an earlier answer.</summary>
public sealed class SlowPlanTests : DialogCircuit
{
    private readonly Channel<Answer<TopologyPlan>> _plans = Channel.CreateUnbounded<Answer<TopologyPlan>>();
    private readonly ChangeSession _session;
    private readonly Question _weight;

    public SlowPlanTests()
    {
        var slow = DispatchProxy.Create<IPortal, Relay>();
        ((Relay)slow).Call = (method, arguments) =>
            method.Name == nameof(IPortal.Plan) ? _plans.Reader.ReadAsync().AsTask() : method.Invoke(Portal, arguments);
        var words = Services.GetRequiredService<IStringLocalizer<Strings>>();
        _session = new ChangeSession(slow, "web-pair", new ServerForm(words, Start, TopologyPart.Server("http", "192.168.2.252:80")));
        _weight = _session.Form.Questions().Single(question => question.Name == "weight");
    }

    [Fact]
    public async Task Later_answers_share_one_plan_which_replaces_the_earlier()
    {
        var planning = _session.AnswerAsync(_weight, "2");
        await _session.AnswerAsync(_weight, "3");
        await _session.AnswerAsync(_weight, "4");
        Assert.False(await _session.ApplyAsync());
        Give("first");
        Give("second");
        await planning.WaitAsync(DefaultWaitTimeout);
        Assert.Equal("second", _session.Review!.Consent);
        Assert.Equal(4, CanonicalJson.Read(_session.Proposal!.Json).VirtualServices[0].RealServers[0].Weight);
    }

    [Fact]
    public async Task A_plan_that_arrives_while_the_user_types_cannot_be_applied()
    {
        var planning = _session.AnswerAsync(_weight, "2");
        _session.Type(_weight, "20");
        Give("first");
        await planning.WaitAsync(DefaultWaitTimeout);
        Assert.False(await _session.ApplyAsync());
        Assert.Equal("20", _session.TextOf(_weight));
    }

    private void Give(string consent) => _plans.Writer.TryWrite(Answers.Ok(new TopologyPlan([], []) { Consent = consent }));

    public class Relay : DispatchProxy
    {
        public Func<MethodInfo, object?[]?, object?> Call { get; set; } = null!;

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => Call(targetMethod!, args);
    }
}
