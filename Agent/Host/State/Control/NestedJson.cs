using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace ClusterPortal.Agent.Host.State.Control;

/// <summary>Writes messages that carry other JSON as text. The default encoder would write six bytes for each of its quotes.</summary>
internal static class NestedJson
{
    private static readonly JsonWriterOptions ShortEscapes = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Text<T>(T value, JsonTypeInfo<T> type) => Encoding.UTF8.GetString(Bytes(value, type).WrittenSpan);

    /// <summary>With the line feed that ends a message on the control socket.</summary>
    public static ReadOnlySpan<byte> Line<T>(T value, JsonTypeInfo<T> type)
    {
        var line = Bytes(value, type);
        line.Write("\n"u8);
        return line.WrittenSpan;
    }

    public static ArrayBufferWriter<byte> Bytes<T>(T value, JsonTypeInfo<T> type)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(bytes, ShortEscapes);
        JsonSerializer.Serialize(writer, value, type);
        return bytes;
    }
}
