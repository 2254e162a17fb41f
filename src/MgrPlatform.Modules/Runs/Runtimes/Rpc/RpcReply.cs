using System.Runtime.InteropServices;
using System.Text.Json;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>
/// How the result of a request is written: as the members of an object, or as one whole value. The default is an empty object.
/// </summary>
public readonly record struct RpcReply(Action<Utf8JsonWriter>? Write, bool IsWhole = false)
{
    /// <summary>Set by <see cref="OfLargeValue"/>.</summary>
    public ReadOnlyMemory<byte>? LargeValue { get; private init; }

    /// <summary>If it is set, the message is a frame, and its sender disposes the body.</summary>
    internal MessageBody? Body { get; init; }

    /// <summary>The runner gets a copy of this descriptor with the reply. The handler still owns it.</summary>
    public SafeHandle? Descriptor { get; init; }

    public static implicit operator RpcReply(Action<Utf8JsonWriter>? write) => new(write);

    /// <summary>
    /// A result with one member. If that does not fit in a line, a runner that cannot read the files of messages gets the member
    /// <c>path</c> instead, which the protocol defines for these calls.
    /// </summary>
    public static RpcReply OfLargeValue(string member, ReadOnlyMemory<byte> json) => new(writer =>
    {
        writer.WritePropertyName(member);
        writer.WriteRawValue(json.Span, skipInputValidation: true);
    })
    {
        LargeValue = json,
    };

    /// <summary>Writes the result as the writer's next value.</summary>
    public void WriteTo(Utf8JsonWriter writer)
    {
        if (IsWhole && Write is not null)
        {
            Write(writer);
            return;
        }

        writer.WriteStartObject();
        Write?.Invoke(writer);
        writer.WriteEndObject();
    }
}
