using System.Text;
using System.Text.Json;

namespace MgrPlatform.Modules.Runs.Secrets;

/// <summary>The texts in which a message between modules can carry a secret. They are decoded only when they are enumerated.</summary>
internal static class MessageTexts
{
    public static IEnumerable<string> Of(ReadOnlyMemory<byte> bytes)
    {
        yield return Encoding.UTF8.GetString(bytes.Span);
    }

    public static IEnumerable<string> Of(JsonElement message) => message.ValueKind switch
    {
        JsonValueKind.Object => message.EnumerateObject().SelectMany(static member => Of(member).Append(member.Name)),
        JsonValueKind.Array => message.EnumerateArray().SelectMany(static item => Of(item)),
        _ => [message.ToString()],
    };

    private static IEnumerable<string> Of(JsonProperty member) =>
        member is { Name: "pickle" or "inbuf_base64" or "body_base64", Value.ValueKind: JsonValueKind.String }
        && member.Value.TryGetBytesFromBase64(out var bytes)
            ? Of(bytes)
            : Of(member.Value);
}
