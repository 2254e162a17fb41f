using System.Text.Json;

namespace MgrPlatform.PluginSdk.Runner;

/// <summary>
/// The envelope of a message that is valid JSON but nested too deeply to be parsed. Only the call that it belongs to fails, not the
/// connection. The host compiles this file too.
/// </summary>
/// <param name="Id">Null for a notification.</param>
/// <param name="IsResponse">It has no method.</param>
internal readonly record struct DeepMessage(long? Id, bool IsResponse)
{
    /// <summary>The limit is the default of System.Text.Json.</summary>
    public const int MaxDepth = 64;
    public const string Problem = "the message is nested more than 64 levels deep";

    /// <summary>Reads a line that could not be parsed, in time proportional to its length.</summary>
    /// <returns>Null when the line is not a JSON object at any depth.</returns>
    public static DeepMessage? Read(ReadOnlySpan<byte> line)
    {
        var reader = new Utf8JsonReader(line, new JsonReaderOptions { MaxDepth = int.MaxValue });
        var message = new DeepMessage(null, IsResponse: true);
        try
        {
            if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject)
            {
                return null;
            }

            while (reader.Read())
            {
                if (reader.CurrentDepth != 1 || reader.TokenType != JsonTokenType.PropertyName)
                {
                    continue;
                }

                if (reader.ValueTextEquals("method"u8))
                {
                    message = message with { IsResponse = false };
                }
                else if (reader.ValueTextEquals("id"u8) && reader.Read() && reader.TokenType == JsonTokenType.Number
                    && reader.TryGetInt64(out var id))
                {
                    message = message with { Id = id };
                }
            }

            return message;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
