using System.Buffers;
using System.Text.Json;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Runtimes.Rpc;

/// <summary>Encodes JSON-RPC messages, each as one line.</summary>
internal static class RpcLines
{
    public static byte[] Message(string? method, long? id, Action<Utf8JsonWriter> writeParameters)
    {
        var buffer = new ArrayBufferWriter<byte>(256);
        using (var writer = JsonBytes.Writer(buffer))
        {
            writer.WriteStartObject();
            writer.WriteString("jsonrpc"u8, "2.0"u8);
            if (id is { } number)
            {
                writer.WriteNumber("id"u8, number);
            }

            writer.WriteString("method"u8, method);
            writer.WriteStartObject("params"u8);
            writeParameters(writer);
            writer.WriteEndObject();
            writer.WriteEndObject();
        }

        return Line(buffer);
    }

    public static byte[] Result(long id, RpcReply reply)
    {
        var buffer = new ArrayBufferWriter<byte>(256);
        using (var writer = JsonBytes.Writer(buffer))
        {
            writer.WriteStartObject();
            writer.WriteString("jsonrpc"u8, "2.0"u8);
            writer.WriteNumber("id"u8, id);
            writer.WritePropertyName("result"u8);
            reply.WriteTo(writer);
            writer.WriteEndObject();
        }

        return Line(buffer);
    }

    public static byte[] Error(long? id, int code, string message, int errno, string? traceback = null)
    {
        var buffer = new ArrayBufferWriter<byte>(256);
        using (var writer = JsonBytes.Writer(buffer))
        {
            writer.WriteStartObject();
            writer.WriteString("jsonrpc"u8, "2.0"u8);
            if (id is { } number)
            {
                writer.WriteNumber("id"u8, number);
            }
            else
            {
                writer.WriteNull("id"u8);
            }

            writer.WriteStartObject("error"u8);
            writer.WriteNumber("code"u8, code);
            writer.WriteString("message"u8, message);
            writer.WriteStartObject("data"u8);
            writer.WriteNumber("errno"u8, errno);
            if (traceback is not null)
            {
                writer.WriteString("traceback"u8, traceback);
            }

            writer.WriteEndObject();
            writer.WriteEndObject();
            writer.WriteEndObject();
        }

        return Line(buffer);
    }

    private static byte[] Line(ArrayBufferWriter<byte> buffer)
    {
        buffer.GetSpan(1)[0] = (byte)'\n';
        buffer.Advance(1);
        return buffer.WrittenSpan.ToArray();
    }
}
