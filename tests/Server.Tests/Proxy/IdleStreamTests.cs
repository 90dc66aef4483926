using System.IO.Pipelines;
using System.Net.ServerSentEvents;
using System.Threading.Channels;
using ClusterPortal.Server.Api;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace ClusterPortal.Server.Tests.Proxy;

public sealed class IdleStreamTests
{
    [Fact]
    public async Task An_idle_stream_sends_comments_so_that_proxies_keep_it_open()
    {
        var (time, events, body) = (new FakeTimeProvider(), Channel.CreateUnbounded<SseItem<int>>(), new Pipe());
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore();
        builder.Services.AddSingleton<TimeProvider>(time).AddSingleton<StreamLimits>();
        await using var app = builder.Build();
        var http = new DefaultHttpContext { RequestServices = app.Services };
        http.Response.Body = body.Writer.AsStream();
        var sending = new EventStream<int>(events.Reader.ReadAllAsync).ExecuteAsync(http);

        using var reader = new StreamReader(body.Reader.AsStream());
        var line = reader.ReadLineAsync();
        time.Advance(TimeSpan.FromSeconds(15));
        Assert.Equal(":", await line.WaitAsync(TimeSpan.FromMinutes(2)));

        events.Writer.TryWrite(new(42, "answer") { EventId = "7" });
        events.Writer.Complete();
        await sending.WaitAsync(TimeSpan.FromMinutes(2));
        await body.Writer.CompleteAsync();
        Assert.Equal("\nevent: answer\ndata: 42\nid: 7\n\n", await reader.ReadToEndAsync());
    }
}
