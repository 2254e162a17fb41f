using System.Text;
using System.Text.Json;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>Distinguishes a command that is nested too deeply from other invalid JSON, so that the error can name the limit.</summary>
internal static class CommandNesting
{
    public const int MaxDepth = 16;

    public static bool IsTooDeep(string command)
    {
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(command));
        try
        {
            while (reader.Read())
            {
                if (reader.TokenType is JsonTokenType.StartArray or JsonTokenType.StartObject && reader.CurrentDepth >= MaxDepth)
                {
                    return true;
                }
            }
        }
        catch (JsonException)
        {
            // It is invalid for another reason, which the parser has reported.
        }

        return false;
    }
}
