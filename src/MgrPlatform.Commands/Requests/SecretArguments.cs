using System.Text.Json.Nodes;

namespace MgrPlatform.Commands;

/// <summary>Decides which arguments of a command may be logged. Not every module declares its secret arguments.</summary>
public static class SecretArguments
{
    /// <summary>What a log shows in place of a value.</summary>
    public const string Mask = "***";

    /// <inheritdoc cref="SecretClassifier.IsHarmless"/>
    public static bool IsHarmless(string prefix, string name, JsonNode? value) => SecretClassifier.IsHarmless(prefix, name, value);

    /// <summary>The command has a value for an argument that its declaration marks as secret.</summary>
    public static bool AreGiven(CommandDeclaration declaration, JsonObject command) =>
        declaration.SecretNames.Any(name => command[name] is not null);

    /// <inheritdoc cref="SecretClassifier.IsPlain"/>
    public static bool IsPlain(string text) => SecretClassifier.IsPlain(text);
}
