using System.Net.WebSockets;
using System.Text;
using System.Text.RegularExpressions;

namespace ClusterPortal.Benchmarks.Dashboard;

/// <summary>
/// An open page of the dashboard without a browser: it fetches the page, starts its circuit and acknowledges what is drawn, as the page's script does.
/// To the portal it is one more person who looks; to this machine it costs next to nothing.
/// </summary>
internal sealed partial class OpenPage : IAsyncDisposable
{
    /// <summary>JSCallResultType.JSObjectReference, as for the import of a module.</summary>
    private const long WantsObject = 1;

    private readonly ClientWebSocket _socket = new();
    private readonly SemaphoreSlim _saying = new(1);
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _drawn = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _listening = Task.CompletedTask;

    /// <value>Bytes of what was drawn since the page was opened.</value>
    public long Drawn { get; private set; }

    /// <param name="signedIn">Whose cookies the page has.</param>
    public static async Task<OpenPage> OpenAsync(Uri portal, HttpClient signedIn, string cookie, string path, CancellationToken cancellationToken)
    {
        var address = new Uri(portal, path);
        var html = await signedIn.GetStringAsync(address, cancellationToken);
        var markers = Marker().Matches(html).Select(m => m.Groups["marker"].Value).Where(m => m.Contains("\"descriptor\"", StringComparison.Ordinal)).ToList();
        var state = State().Match(html).Groups["state"].Value;
        var page = new OpenPage();
        page._socket.Options.SetRequestHeader("Cookie", cookie);
        await page._socket.ConnectAsync(new UriBuilder(new Uri(portal, "_blazor")) { Scheme = "ws" }.Uri, cancellationToken);
        await page._socket.SendAsync(Encoding.UTF8.GetBytes("{\"protocol\":\"blazorpack\",\"version\":1}\u001e"), WebSocketMessageType.Text, endOfMessage: true, cancellationToken);
        page._listening = page.ListenAsync();
        await page.SayAsync(BlazorPack.Call("0", "StartCircuit", portal.ToString(), address.ToString(), "[]", state));
        var operations = string.Join(',', markers.Select((marker, i) => $$"""{"type":"add","ssrComponentId":{{i + 1}},"marker":{{marker}}}"""));
        await page.SayAsync(BlazorPack.Call(id: null, "UpdateRootComponents", $$"""{"batchId":1,"operations":[{{operations}}]}""", state));
        await page._drawn.Task.WaitAsync(TimeSpan.FromMinutes(1), cancellationToken);
        return page;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _listening.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _socket.Dispose();
        _saying.Dispose();
        _stop.Dispose();
    }

    private async Task ListenAsync()
    {
        try
        {
            var input = new MemoryStream();
            var buffer = new byte[64 * 1024];
            var isGreeted = false;
            while (true)
            {
                var got = await _socket.ReceiveAsync(buffer, _stop.Token);
                if (got.MessageType == WebSocketMessageType.Close)
                    throw new InvalidOperationException($"The portal closed the page: {_socket.CloseStatusDescription}");
                input.Write(buffer, 0, got.Count);
                if (!got.EndOfMessage)
                    continue;
                var messages = Messages(input.ToArray(), ref isGreeted);
                input.SetLength(0);
                foreach (var message in messages)
                    await AnswerAsync(message);
            }
        }
        catch (Exception e)
        {
            _drawn.TrySetException(e);
            throw;
        }
    }

    private static List<object?[]> Messages(ReadOnlySpan<byte> input, ref bool isGreeted)
    {
        if (!isGreeted)
        {
            isGreeted = true;
            input = input[(input.IndexOf((byte)0x1e) + 1)..];
        }

        var messages = new List<object?[]>();
        while (BlazorPack.TryRead(ref input, out var message))
            messages.Add(message);
        return messages;
    }

    private Task AnswerAsync(object?[] message)
    {
        if (message is not [_, _, _, string target, object?[] arguments, ..])
            return Task.CompletedTask; // a ping, or an answer
        switch (target)
        {
            case "JS.RenderBatch":
                Drawn += ((byte[])arguments[1]!).Length;
                return SayAsync(BlazorPack.Call(id: null, "OnRenderCompleted", arguments[0], null));
            case "JS.EndUpdateRootComponents":
                _drawn.TrySetResult();
                return Task.CompletedTask;
            case "JS.BeginInvokeJS" when arguments[0] is long and not 0:
                var result = arguments[3] is WantsObject ? """{"__jsObjectId":1}""" : "null";
                return SayAsync(BlazorPack.Call(id: null, "EndInvokeJSFromDotNet", arguments[0], true, $"[{arguments[0]},true,{result}]"));
            case "JS.Error":
                throw new InvalidOperationException($"The page failed: {arguments[0]}");
            default:
                return Task.CompletedTask;
        }
    }

    /// <summary>One at a time, as the socket wants it.</summary>
    private async Task SayAsync(byte[] message)
    {
        await _saying.WaitAsync(_stop.Token);
        try
        {
            await _socket.SendAsync(message, WebSocketMessageType.Binary, endOfMessage: true, _stop.Token);
        }
        finally
        {
            _saying.Release();
        }
    }

    [GeneratedRegex("<!--Blazor:(?<marker>{.*?})-->", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1_000)]
    private static partial Regex Marker();

    [GeneratedRegex("<!--Blazor-Server-Component-State:(?<state>.*?)-->", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1_000)]
    private static partial Regex State();
}
