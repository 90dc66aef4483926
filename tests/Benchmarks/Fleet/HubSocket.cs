using System.Buffers;
using System.Net.WebSockets;
using System.Text;
using System.Text.Json;

namespace ClusterPortal.Benchmarks.Fleet;

/// <summary>
/// SignalR's JSON protocol on a WebSocket, one call at a time. Thousands of real clients would need more processor and memory than the
/// portal that they measure.
/// </summary>
/// <param name="told">Gets the portal's calls by their name with their first argument, and a stream's items with an empty name.</param>
internal sealed class HubSocket(Action<string, JsonElement> told) : IDisposable
{
    private const byte End = 0x1e;

    /// <summary>As the agent's.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10);

    private readonly ClientWebSocket _socket = new();
    private volatile TaskCompletionSource<JsonElement>? _answer;

    /// <value>Ends with the connection.</value>
    public Task Reading { get; private set; } = Task.CompletedTask;

    public async Task ConnectAsync(Uri hub, string token, HttpMessageInvoker http, CancellationToken cancellationToken)
    {
        _socket.Options.KeepAliveInterval = Timeout.InfiniteTimeSpan;
        _socket.Options.SetRequestHeader("Authorization", "Bearer " + token);
        await _socket.ConnectAsync(new UriBuilder(hub) { Scheme = "ws" }.Uri, http, cancellationToken);
        await WriteAsync("""{"protocol":"json","version":1}""");
        Reading = ReadAsync();
    }

    public Task SendAsync(string method) => WriteAsync($$"""{"type":1,"target":"{{method}}","arguments":[]}""");

    public Task StreamAsync(string method, string argument) =>
        WriteAsync($$"""{"type":4,"invocationId":"s","target":"{{method}}","arguments":[{{argument}}]}""");

    public async Task<JsonElement> InvokeAsync(string method, string argument)
    {
        var answer = _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await WriteAsync($$"""{"type":1,"invocationId":"1","target":"{{method}}","arguments":[{{argument}}]}""");
        return await answer.Task.WaitAsync(AnswerTimeout);
    }

    public void Dispose() => _socket.Dispose();

    private async Task WriteAsync(string message)
    {
        var bytes = ArrayPool<byte>.Shared.Rent(Encoding.UTF8.GetByteCount(message) + 1);
        var length = Encoding.UTF8.GetBytes(message, bytes);
        bytes[length] = End;
        await _socket.SendAsync(bytes.AsMemory(0, length + 1), WebSocketMessageType.Text, endOfMessage: true, CancellationToken.None);
        ArrayPool<byte>.Shared.Return(bytes);
    }

    private async Task ReadAsync()
    {
        var (buffer, filled) = (new byte[1024], 0);
        try
        {
            while (await _socket.ReceiveAsync(buffer.AsMemory(filled), CancellationToken.None)
                is { MessageType: not WebSocketMessageType.Close } got)
            {
                filled += got.Count;
                while (buffer.AsSpan(0, filled).IndexOf(End) is >= 0 and var end)
                {
                    Take(buffer.AsMemory(0, end));
                    buffer.AsSpan((end + 1)..filled).CopyTo(buffer);
                    filled -= end + 1;
                }

                if (filled == buffer.Length)
                    Array.Resize(ref buffer, 2 * filled);
            }
        }
        catch (Exception e) when (e is WebSocketException or OperationCanceledException or ObjectDisposedException)
        {
            // The same as a close.
        }

        _answer?.TrySetCanceled();
    }

    private void Take(ReadOnlyMemory<byte> json)
    {
        using var document = JsonDocument.Parse(json);
        var message = document.RootElement;
        switch (message.TryGetProperty("type", out var type) ? type.GetInt32() : 0)
        {
            case 1:
                told(message.GetProperty("target").GetString()!, message.GetProperty("arguments")[0]);
                break;
            case 2:
                told("", message.GetProperty("item"));
                break;
            case 3 when message.TryGetProperty("error", out var error):
                _answer?.TrySetException(new IOException(error.GetString()));
                break;
            case 3:
                _answer?.TrySetResult(message.TryGetProperty("result", out var result) ? result.Clone() : default);
                break;
        }
    }
}
