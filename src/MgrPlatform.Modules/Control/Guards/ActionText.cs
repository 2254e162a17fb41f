using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Control.Guards;

/// <summary>A command as the action log and the audit log show it: on one line, of bounded length, and without secrets.</summary>
/// <param name="HidesSomething">An error message about this command might repeat a secret.</param>
internal readonly record struct ActionText(string Line, bool HidesSomething)
{
    private const int MaxLineLength = 400;

    /// <summary>For example <c>osd pool set pool=data var=size val=2</c>, or <c>tell osd.1 compact</c>.</summary>
    /// <param name="isSecret">Decides for an argument's name and value, in addition to the heuristics.</param>
    public static ActionText Of(CommandTarget target, CommandRequest request, Func<string, JsonNode?, bool>? isSecret = null)
    {
        var isForDaemon = target.IsDaemon;
        var builtIn = isForDaemon ? null : CommandNames.FindBuiltIn(request.Prefix);
        var line = new StringBuilder(isForDaemon ? $"tell {ModuleText.Cut(target.Type, 16)}.{ModuleText.Cut(target.Id, 64)} " : "");
        line.Append(ModuleText.Cut(request.Prefix, MaxLineLength));
        var hides = !request.Input.IsEmpty;
        foreach (var (name, value) in request.Command.Where(static argument => argument.Key is not ("prefix" or "format")))
        {
            var isShown = IsShown(builtIn, request, name, value) && isSecret?.Invoke(name, value) != true;
            hides |= !isShown;
            if (line.Length <= MaxLineLength)
            {
                line.Append(' ').Append(ModuleText.Cut(name, 64)).Append('=').Append(isShown ? Format(value) : SecretArguments.Mask);
            }
        }

        line.Append(request.Input.IsEmpty ? "" : $" (input: {request.Input.Length} bytes)");
        return new ActionText(ModuleText.Cut(line.ToString(), MaxLineLength), hides);
    }

    /// <summary>The arguments of a method have no names by which to recognize a secret, so none is shown.</summary>
    public static ActionText OfRemoteCall(string module, string method) =>
        new(ModuleText.Cut($"remote {module}.{method}", MaxLineLength), true);

    private static bool IsShown(CommandEntry? builtIn, CommandRequest request, string name, JsonNode? value)
    {
        if (builtIn is null || !builtIn.Signature.Arguments.Any(argument => argument.Name == name))
        {
            return SecretArguments.IsHarmless(request.Prefix, name, value);
        }

        return (request.Prefix, name) switch
        {
            ("config set", "value") => IsHarmlessSetting($"{request.Command["name"]}", value),
            ("config-key set" or "config-key put", "val") => false,
            ("osd pool application set", "value") => SecretArguments.IsHarmless("", $"{request.Command["key"]}", value),
            (_, "url" or "location") => false,
            _ => true,
        };
    }

    /// <summary>A module may call its password anything, so of modules' options only switches are shown.</summary>
    private static bool IsHarmlessSetting(string option, JsonNode? value) =>
        $"{value}" is "true" or "false" or "True" or "False"
        || (!option.StartsWith("mgr/", StringComparison.Ordinal) && SecretArguments.IsHarmless("", option, value));

    private static string Format(JsonNode? value)
    {
        if (value is JsonValue text && text.TryGetValue<string>(out var word) && word.Length > 0 && !word.AsSpan().ContainsAny(" \"="))
        {
            return word;
        }

        return value is null ? "null" : JsonBytes.Text(writer => value.WriteTo(writer));
    }
}
